"""The parts of running.py that follow docs/security.md: TLS, logins and the audit trail. Each makes its own keys."""

import contextlib
import pathlib
import re
import shlex
import socket
import ssl
import subprocess
from collections.abc import Iterator

from broker import PROBE, free_ports
from hosts import Host, block, recipe, shell, write
from programs import JAVA, ROOT, check, run, settled
from tools import Tools

PAGE = (ROOT / "docs/security.md").read_text()
KEYTOOL = "keytool -J-XX:TieredStopAtLevel=1 -noprompt"


def certificate(
    folder: pathlib.Path,
    name: str,
    signer: str | None = "ca",
    subject: str = "",
    is_authority: bool = False,
    curve: str = "P-256",
) -> None:
    """Writes NAME.key, NAME.crt, and NAME.pem with both. Without a signer, it is self-signed."""
    command = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:{curve} -nodes -utf8 -days 2"
    command += f" -subj {shlex.quote(subject or f'/CN={name}')} -keyout {name}.key -out {name}.crt"
    command += f" -addext basicConstraints=CA:{str(is_authority).upper()} -addext subjectAltName=DNS:localhost"
    command += f" -CA {signer}.crt -CAkey {signer}.key" if signer else ""
    shell(f"{command}; cat {name}.crt {name}.key >{name}.pem", folder)


def served(host: Host, identity: str | None = None) -> str | None:
    """The broker's certificate, if it answers a client that shows IDENTITY.pem whoever has issued that."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if identity:
        context.load_cert_chain(host.folder / f"{identity}.pem")
    stream = socket.create_connection(("127.0.0.1", host.port), 60)
    with contextlib.suppress(OSError), context.wrap_socket(stream) as tls:
        tls.sendall(PROBE)
        if tls.recv(8):
            return ssl.DER_cert_to_PEM_cert(tls.getpeercert(True))
    return None


def logged(host: Host, pattern: str) -> str:
    """Waits for a line of the log, and returns it."""
    found = settled(lambda: re.search(rf"(?m)^.*{pattern}.*$", host.output.read_text()), bool)
    check(found, f"the log lacks {pattern}")
    return found[0]


@contextlib.contextmanager
def with_certificates(command: list[str], folder: pathlib.Path, keys: str, trusted: str) -> Iterator[Host]:
    host = Host(folder)
    settings = [f"listeners=SSL://{host.address}", "ssl.client.auth=required"]
    settings += [f"ssl.keystore.location={keys}", f"ssl.truststore.location={trusted}"]
    with host.running([*command, *(f"--set={setting}" for setting in settings)]):
        host.becomes("serving")
        yield host
        host.stop()


def refusal(command: list[str], folder: pathlib.Path, *settings: str) -> str:
    """The error with which a start fails."""
    flags = [f"--set={setting}" for setting in ("listeners=SSL://127.0.0.1:0", *settings)]
    ended = subprocess.run([*command, *flags], cwd=folder, capture_output=True, text=True, timeout=60, check=False)
    check(ended.returncode == 2, f"{settings} ended the start with {ended.returncode}")
    return ended.stderr


def advice(text: str) -> str:
    return re.findall("`(.*?)`", text)[-1]


def logins(command: list[str], folder: pathlib.Path) -> str:
    certificate(folder, "ca", None, is_authority=True)
    certificate(folder, "broker")
    host = Host(folder)
    (folder / "server.properties").write_text(block("properties", PAGE).replace("9093", str(host.port)))
    address, tls = f"localhost:{host.port}", [f"ssl.ca.location={folder}/ca.crt", "broker.address.family=v4"]

    def logs_in(password: str, mechanism: str = "SCRAM-SHA-512") -> bool:
        sasl = ["security.protocol=sasl_ssl", f"sasl.mechanism={mechanism}", "sasl.username=admin"]
        return write(address, "a", *tls, *sasl, f"sasl.password={password}")

    # The second start keeps the first password. The file is as an editor on Windows saves it.
    for password in ("first secret", "second secret"):
        (folder / "password.txt").write_text(f"\ufeff{password}\r\n\r\n")
        with host.running([command[0], *recipe("sqlite_broker", PAGE).split()[1:]]):
            host.becomes("serving")
            check(logs_in("first secret") and logs_in("first secret", "SCRAM-SHA-256"), "the first user cannot write")
            check(not logs_in("second secret") and not logs_in("first secret", "PLAIN"), "a wrong login has written")
            for protocol in ("plaintext", "ssl"):
                has_written = write(address, "a", *tls, f"security.protocol={protocol}", "message.timeout.ms=1000")
                check(not has_written, f"an anonymous client has written with {protocol}")
            host.stop()
    check("secret" not in host.output.read_text(), "the log has a password")
    return "only the first user writes"


def client_certificates(command: list[str], folder: pathlib.Path) -> str:
    subject = "/C=DE/O=Müller, Meier \\+ Co/CN=app/emailAddress=a@b"
    certificate(folder, "ca", None, is_authority=True)
    for name, its in (("broker", ""), ("app", subject), ("other", "")):
        certificate(folder, name, subject=its)
    certificate(folder, "forged", None, subject=subject)
    # Kafka's principal is what Java makes of the subject.
    (folder / "Name.java").write_text(
        "class Name { public static void main(String[] file) throws Exception { System.out.print("
        '((java.security.cert.X509Certificate) java.security.cert.CertificateFactory.getInstance("X.509")'
        ".generateCertificate(new java.io.FileInputStream(file[0]))).getSubjectX500Principal().getName()); } }"
    )
    principal = run([*JAVA[:4], "Name.java", "app.crt"], folder=folder).decode()

    host = Host(folder)
    settings = [f"listeners=SSL://localhost:{host.port}", "ssl.keystore.location=broker.pem", "ssl.keystore.type=PEM"]
    settings += ["ssl.truststore.location=ca.crt", "authorizer.class.name=com.example.Mine"]

    def writes(name: str | None) -> bool:
        own = [f"ssl.certificate.location={folder}/{name}.crt", f"ssl.key.location={folder}/{name}.key"] if name else []
        tls = ["security.protocol=ssl", f"ssl.ca.location={folder}/ca.crt", "broker.address.family=v4"]
        return write(f"localhost:{host.port}", "a", *tls, *own)

    for mode, allowed in (("required", ["app"]), ("requested", ["app", None])):
        more = [f"ssl.client.auth={mode}", f"super.users=User:{principal};User:ANONYMOUS"]
        with host.running([*command, *(f"--set={setting}" for setting in settings + more)]):
            host.becomes("serving")
            # librdkafka does not send a certificate of an authority that the broker has not named.
            names = ["app", "other", None] + ["forged"] * (mode == "required")
            found = [name for name in names if writes(name)]
            check(found == allowed, f"with certificates {mode}, these have written: {found}")
            host.stop()
    check("cannot load the authorizer class" in host.output.read_text(), "no warning names the foreign authorizer")
    return f"User:{principal} writes"


def compose_variables(host: Host, number: int, protocol: str) -> dict[str, str]:
    """The page's variables, with what Kafka's examples have for a listener between nodes and for a controller."""
    variables = dict(re.findall(r"(KAFKA_\w+): (.*)", block("yaml", PAGE, number).replace("9093", str(host.port))))
    inner = free_ports(1)[0]
    variables["KAFKA_LISTENERS"] += f",CONTROLLER://:29093,NODE-TO-NODE://:{inner}"
    variables["KAFKA_ADVERTISED_LISTENERS"] += f",NODE-TO-NODE://broker:{inner}"
    return variables | {
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": f"CONTROLLER:PLAINTEXT,{protocol}:{protocol},NODE-TO-NODE:{protocol}",
        "KAFKA_INTER_BROKER_LISTENER_NAME": "NODE-TO-NODE",
        "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@broker:29093",
        "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_NODE_ID": "1",
        "KAFKA_LOG_DIRS": "/var/lib/kafka",
        "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
        "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1",
        "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR": "1",
        "KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR": "1",
    }


def java_writes_and_reads(host: Host, settings: list[str]) -> str:
    """Returns the broker's configs as kafka-configs.sh shows them. The topic `t` must have one record."""
    (host.folder / "client.properties").write_text("\n".join(settings))
    own = ("--command-config", str(host.folder / "client.properties"))
    node = ("--entity-type", "brokers", "--entity-name", "1", *own)
    with Tools(f"localhost:{host.port}") as tools:
        records = ("--num-records", "9", "--record-size", "9", "--throughput", "-1")
        tools("ProducerPerformance", "--topic", "t", *records, *own)
        read = tools("ConsumerPerformance", "--topic", "t", "--num-records", "10", "--timeout", "60000", *own)
        check(read.splitlines()[-1].split(", ")[4] == "10", f"Java has read:\n{read}")

        refused = tools("ConfigCommand", "--alter", "--add-config", "ssl.client.auth=requested", *node, fails=True)
        check("restart it" in refused, f"a change of ssl.client.auth gets:\n{refused}")
        # The advice for a stored setting, which is not described.
        tools("ConfigCommand", "--alter", "--delete-config", "ssl.client.auth", *node)
        return tools("ConfigCommand", "--describe", "--all", *node)


def compose_with_plain(command: list[str], folder: pathlib.Path) -> str:
    host = Host(folder)
    (folder / "jaas.conf").write_text(block("text", PAGE), encoding="utf-16")
    variables = compose_variables(host, 1, "SASL_PLAINTEXT") | {"KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL": "PLAIN"}
    module = "org.apache.kafka.common.security.plain.PlainLoginModule required"

    def writes(user: str, password: str) -> bool:
        sasl = ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", f"sasl.username={user}"]
        return write(f"localhost:{host.port}", "a", *sasl, f"sasl.password={password}")

    with host.running([*command, "--from-env"], variables):
        host.becomes("serving")
        check(writes("app", "second secret") and not writes("app", "first secret"), "the passwords do not count")
        logged(host, 'user="app"')
        java = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN"]
        java_writes_and_reads(host, [*java, f'sasl.jaas.config={module} username="admin" password="first secret";'])
        logged(host, 'created a topic topic="t".* by="User:app"')
        host.stop()

    # A listener's own setting wins over the file.
    variables["KAFKA_LISTENER_NAME_SASL__PLAINTEXT_PLAIN_SASL_JAAS_CONFIG"] = f'{module} user_own="third secret";'
    with host.running([*command, "--from-env"], variables):
        host.becomes("serving")
        check(writes("own", "third secret") and not writes("app", "second secret"), "the file has won")
        host.stop()

    (folder / "jaas.conf").unlink()
    with host.running([*command, "--from-env"], variables):
        check(host.process.wait(60) == 2, "the broker starts without its JAAS file")
    check("secret" not in host.output.read_text(), "the log has a password")
    return "Java and librdkafka log in"


def compose_with_key_stores(command: list[str], folder: pathlib.Path) -> str:
    certificate(folder, "ca", None, is_authority=True)
    certificate(folder, "middle", is_authority=True)
    certificate(folder, "app")
    (folder / "password.txt").write_text("secret\n")
    # The usual steps, with an authority in between that clients do not know.
    keys = f"{KEYTOOL} -storepass secret -keystore broker.jks"
    steps = f"""{keys} -genkeypair -alias broker -keyalg RSA -dname CN=localhost
        {keys} -certreq -alias broker -file broker.csr
        openssl req -x509 -in broker.csr -CA middle.crt -CAkey middle.key -out broker.crt \\
            -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost
        {keys} -importcert -alias ca -file ca.crt
        cat broker.crt middle.crt | {keys} -importcert -alias broker
        {KEYTOOL} -storepass secret -keystore old.jks -storetype JKS -importcert -file ca.crt"""
    shell(steps, folder)

    stores = ["ssl.keystore.location=broker.jks", "ssl.client.auth=required", "ssl.truststore.location=old.jks"]
    check("password is missing or wrong" in refusal(command, folder, *stores), "no error names the password")
    convert = advice(refusal(command, folder, *stores, "ssl.keystore.password=secret"))
    shell(f"{convert} -srcstorepass secret -deststorepass secret; mv old.jks.p12 trusted.jks", folder)

    host = Host(folder)
    variables = compose_variables(host, 0, "SSL") | {"KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM": ""}
    variables |= {name: str(folder / value) for name, value in variables.items() if (folder / value).is_file()}
    with host.running([*command, "--from-env"], variables):
        host.becomes("serving")
        own = [f"ssl.certificate.location={folder}/app.crt", f"ssl.key.location={folder}/app.key"]
        tls = ["security.protocol=ssl", f"ssl.ca.location={folder}/ca.crt"]
        check(write(f"localhost:{host.port}", "a", *tls, *own), "librdkafka cannot write")
        check(not served(host), "a client without a certificate is served")

        java = ["security.protocol=SSL", "ssl.keystore.type=PEM", f"ssl.keystore.location={folder}/app.pem"]
        java += [f"ssl.truststore.location={folder}/trusted.jks", "ssl.truststore.password=secret"]
        configs = java_writes_and_reads(host, java)
        host.stop()

    expected = ["ssl.client.auth=required", "ssl.keystore.type=PKCS12", "ssl.keystore.password=null"]
    expected += ["listener.security.protocol.map=SSL:SSL,NODE-TO-NODE:SSL", f"log.dirs={folder.resolve()}/broker.db"]
    for line in expected:
        check(f"  {line} " in configs, f"DescribeConfigs lacks {line}")
    check("=secret" not in configs + host.output.read_text(), "a password is shown")
    return "Java and librdkafka show certificates"


def plain_with_stored_users(command: list[str], folder: pathlib.Path) -> str:
    host = Host(folder)
    command = [*command, f"--set=listeners=SASL_PLAINTEXT://{host.address}", "--set=sasl.enabled.mechanisms=PLAIN"]
    with host.running(command):
        logged(host, "has no users")
        host.stop()

    def writes(user: str, password: str) -> bool:
        sasl = ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", f"sasl.username={user}"]
        return write(host.address, "a", *sasl, f"sasl.password={password}")

    (folder / "password.txt").write_text("old \n")
    with host.running([*command, "--first-user=admin", "--first-password-file=password.txt"]):
        host.becomes("serving")
        logged(host, "ends with whitespace")
        logins = [("admin", "old "), ("admin", "old"), ("eve\nINFO forged", "old ")]
        check([writes(*login) for login in logins] == [True, False, False], "the password does not count")
        logged(host, re.escape(r'user="eve\nINFO forged"'))

        module = "org.apache.kafka.common.security.plain.PlainLoginModule required"
        java = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN"]
        java.append(f'sasl.jaas.config={module} username="admin" password="old ";')
        (folder / "client.properties").write_text("\n".join(java))
        with Tools(host.address) as tools:
            for user in ("app", "admin"):
                change = ("--alter", "--add-config", "SCRAM-SHA-512=[iterations=5000,password=new]", "--user", user)
                tools("ConfigCommand", *change, "--command-config", str(folder / "client.properties"))
        logged(host, 'set a password user="app".* by="User:admin"')
        check(writes("app", "new"), "a user with one credential cannot write")
        check(not writes("admin", "old "), "a password that was replaced for one hash stays valid")
        host.stop()
    return "passwords are checked against SCRAM's credentials"


def trust(command: list[str], folder: pathlib.Path) -> str:
    for name in ("ca", "unlisted", "listed_authority"):
        certificate(folder, name, None, is_authority=True)
    signers = {"broker": "ca", "signed": "ca", "alone": None, "listed": "unlisted", "sibling": "unlisted"}
    signers |= {"by_alone": "alone", "by_listed": "listed", "by_signed": "signed"}
    for name, signer in signers.items():
        certificate(folder, name, signer)
    certificate(folder, "twin", None, subject="/CN=alone")
    certificate(folder, "large", curve="P-521")
    shell("cat signed.crt >>by_signed.pem", folder)
    # Files with byte order marks and without a last newline, joined.
    listed = [(folder / f"{name}.crt").read_text() for name in ("ca", "alone", "listed", "listed_authority")]
    (folder / "trusted.pem").write_text("".join(f"\ufeff{text.strip()}" for text in listed))

    with with_certificates(command, folder, "broker.pem", "trusted.pem") as host:
        found = [name for name in (*signers, "twin", "large", "listed_authority") if served(host, name)]
        check(found == ["broker", "signed", "alone", "listed", "listed_authority"], f"these are served: {found}")
        logged(host, '"CN=by_alone" is not in the truststore')

        shell(advice(logged(host, "P-521")) + "; cat new.crt new.key >new.pem", folder)
        check(served(host, "new"), "the certificate of the advice is refused")
    check("P-521" in refusal(command, folder, "ssl.keystore.location=large.pem"), "no error names the curve")
    check("Other" not in host.output.read_text(), "the log has an error of rustls as it is")
    return "only an authority signs others"


def renewal(command: list[str], folder: pathlib.Path) -> str:
    for age in ("old", "new"):
        certificate(folder, age, None, is_authority=True)
        certificate(folder, f"{age}_app", age)
        certificate(folder, f"{age}_broker", age)
        shell(f"mkdir {age}; cp {age}_broker.pem {age}/keys.pem; cp {age}.crt {age}/trusted.pem", folder)
    shell("mkdir bad; cat old_broker.crt new_broker.key >bad/keys.pem; cp old.crt bad/trusted.pem", folder)
    # Java's elliptic keys also lack their public half.
    expire = f"""{KEYTOOL} -storepass secret -keystore expired.p12 -genkeypair -keyalg EC -dname CN=a -startdate -2y
        mkdir expired; openssl pkcs12 -in expired.p12 -passin pass:secret -nodes -out expired/keys.pem"""
    shell(f"{expire}; ln -s old data", folder)
    old, new = ((folder / f"{age}_broker.crt").read_text() for age in ("old", "new"))

    def swap(target: str) -> None:
        shell(f"ln -s {target} next; mv -T next data", folder)

    with with_certificates(command, folder, "data/keys.pem", "data/trusted.pem") as host:
        for _ in range(20):
            socket.create_connection(("127.0.0.1", host.port), 60).close()
        check(not served(host, "new_app"), "a client of an unknown authority is served")
        logged(host, "CN=new_app")
        check(host.output.read_text().count("closed") == 1, "the log has the probes")
        check(served(host, "old_app") == old, "the first files do not count")

        swap("new")
        check(settled(lambda: served(host, "new_app"), lambda it: it == new) == new, "the new files do not count")
        check(not served(host, "old_app"), "a client of the dropped authority is served")

        # The good trust store beside the bad key counts.
        swap("bad")
        logged(host, "ERROR.*the private key does not match")
        check(settled(lambda: served(host, "old_app"), bool) == new, "the last good key is not served")

        swap("expired")
        logged(host, "WARN.*expired on")
        logged(host, "ERROR.*cannot read data/trusted.pem")
        check(served(host, "old_app") and not served(host), "the last good trust store does not count")
    return "new files count, and bad ones do not"


def issuers(command: list[str], folder: pathlib.Path) -> str:
    for name in ("ca", "self_signed"):
        certificate(folder, name, None, is_authority=True)
    # Two intermediates share one name, and only the second may sign certificates.
    for name, usage in (("old", "digitalSignature"), ("new", "keyCertSign")):
        certificate(folder, name, None, subject="/CN=issuer", is_authority=True)
        (folder / "extensions").write_text(f"basicConstraints=CA:TRUE\nkeyUsage={usage}")
        shell(f"openssl x509 -in {name}.crt -CA ca.crt -CAkey ca.key -clrext -extfile extensions -out {name}", folder)
        certificate(folder, f"by_{name}", name)
    shell("cat old new | tee -a by_old.pem by_new.pem >issuers", folder)
    shell("openssl pkcs12 -export -in by_new.crt -inkey by_new.key -certfile issuers -passout pass: -out keys", folder)

    with with_certificates(command, folder, "keys", "ca.crt") as host:
        found = [name for name in ("by_old", "by_new", "self_signed") if served(host, name)]
        check(found == ["by_new"], f"these clients were accepted: {found}")
        check("trust" not in logged(host, "CN=self_signed"), "the log suggests trusting a client's CA certificate")

        # These clients also verify the broker's chain.
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.maximum_version = version
            context.load_verify_locations(folder / "ca.crt")
            context.load_cert_chain(folder / "by_new.pem")
            session = None
            for _ in range(2):
                stream = socket.create_connection(("127.0.0.1", host.port), 60)
                with context.wrap_socket(stream, server_hostname="localhost", session=session) as tls:
                    tls.sendall(PROBE)
                    check(tls.recv(1000) and not tls.session_reused, f"{version.name} resumed an mTLS session")
                    session = tls.session
                    with contextlib.suppress(OSError):
                        tls.unwrap()

    error = refusal(command, folder, "ssl.keystore.location=keys", "ssl.keystore.password=${file:a:b}")
    check("config providers are unsupported" in error, f"a placeholder password causes:\n{error}")
    return "chains use the right issuer, and every connection is verified"


def compose_with_sasl_ssl(command: list[str], folder: pathlib.Path) -> str:
    certificate(folder, "ca", None, is_authority=True)
    # OpenSSL 3.2 and later need -x509v1 to write version 1. Earlier releases do not have that option.
    sign = "-in broker.csr -CA ca.crt -CAkey ca.key -out broker.crt"
    steps = f"""openssl req -newkey rsa:2048 -nodes -subj /CN=localhost -keyout broker.key -out broker.csr
        openssl req -x509v1 -config /dev/null {sign} || openssl x509 -req {sign}
        openssl x509 -in broker.crt -text | grep 'Version: 1'
        openssl pkcs12 -export -in broker.crt -inkey broker.key -passout 'pass:a\\tb' -out broker.p12
        cat broker.crt ca.key >mismatched.pem"""
    shell(steps, folder)
    check("does not match" in refusal(command, folder, "ssl.keystore.location=mismatched.pem"), "wrong key accepted")

    host = Host(folder)
    address = f"localhost:{host.port}"
    module = "org.apache.kafka.common.security.plain.PlainLoginModule required"
    variables = {
        "KAFKA_LISTENERS": f"SASL_SSL://{host.address}",
        "KAFKA_ADVERTISED_LISTENERS": f"SASL_SSL://{address}",
        "KAFKA_SECURITY_PROTOCOL": "SASL_SSL",
        "KAFKA_SSL_ENABLED_PROTOCOLS": "TLSv1.2,TLSv1.1,TLSv1",
        "KAFKA_SSL_KEYSTORE_LOCATION": "broker.p12",
        "KAFKA_SSL_KEYSTORE_PASSWORD": "a\\tb",
        "KAFKA_SASL_ENABLED_MECHANISMS": "PLAIN",
        "KAFKA_LISTENER_NAME_SASL__SSL_PLAIN_SASL_JAAS_CONFIG": f'{module} \\\n  user_app=\\"a\\"\n  user_java="b";\n',
        "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
    }
    common = ["security.protocol=SASL_SSL", "sasl.mechanism=PLAIN"]
    librdkafka = [*common, f"ssl.ca.location={folder}/ca.crt", "sasl.username=app", "sasl.password=a"]
    librdkafka += ["broker.address.family=v4", "ssl.endpoint.identification.algorithm=https"]
    java = [*common, "ssl.truststore.type=PEM", f"ssl.truststore.location={folder}/ca.crt"]
    with host.running([*command, "--from-env"], variables):
        host.becomes("serving")
        logged(host, "WARN.*obsolete protocol TLSv1.1")
        logged(host, "WARN.*security.protocol")
        check(write(address, "a", *librdkafka), "librdkafka cannot produce")
        java_writes_and_reads(host, [*java, f'sasl.jaas.config={module} username="java" password="b";'])
        records = run(["kcat", "-b", address, "-t", "t", "-Ce", *(f"-X{setting}" for setting in librdkafka)])
        check(len(records.splitlines()) == 10, f"librdkafka consumed {records!r}")
        host.stop()
    return "Java and librdkafka produce and consume with a version 1 certificate"


def password_change(command: list[str], folder: pathlib.Path) -> str:
    host = Host(folder)
    (folder / "password.txt").write_text("old")
    module = "org.apache.kafka.common.security.scram.ScramLoginModule required"
    java = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-512"]
    java.append(f"sasl.jaas.config={module} username=admin password=old;")
    (folder / "admin.properties").write_text("\n".join(java))
    script = block("sh", PAGE, 1).replace("localhost:9093", host.address)
    script = script.replace("kafka-configs.sh", shlex.join([*JAVA, "org.apache.kafka.tools.ConfigCommand"]))

    first_user = ["--first-user=admin", "--first-password-file=password.txt"]
    with host.running([*command, f"--set=listeners=SASL_PLAINTEXT://{host.address}", *first_user]):
        host.becomes("serving")
        shell(script, folder, "NEW_PASSWORD=new")
        for mechanism, expected in (("SCRAM-SHA-256", []), ("SCRAM-SHA-512", ["new"])):
            sasl = ["security.protocol=sasl_plaintext", f"sasl.mechanism={mechanism}", "sasl.username=admin"]
            valid = [word for word in ("old", "new") if write(host.address, "a", *sasl, f"sasl.password={word}")]
            check(valid == expected, f"{mechanism} accepts {valid}")
        host.stop()
    return "the documented command revokes the old password"


SLOW_PARTS = [compose_with_sasl_ssl, password_change]
PARTS = [
    logins,
    client_certificates,
    compose_with_plain,
    compose_with_key_stores,
    plain_with_stored_users,
    trust,
    issuers,
    renewal,
]
