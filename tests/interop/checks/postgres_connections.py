"""How the broker connects to PostgreSQL: TLS with libpq as the judge, `PG*` variables, and replicas."""

import os
import pathlib
import shutil
import socket
import subprocess
import uuid

from database import AS_USER, Postgres
from hosts import Host, shell, write
from programs import cargo, check, settled

MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"]
KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
# `own` is as in PostgreSQL's manual: self-signed, an authority, and with only a common name.
CERTIFICATES = f"""
    for name in ca other; do openssl req -x509 {KEY} -subj /CN=$name -keyout $name.key -out $name.crt; done
    openssl req -x509 {KEY} -subj /CN=localhost -keyout own.key -out own.crt
    openssl req -x509 {KEY} -subj /CN=db -keyout signed.key -out signed.crt -CA ca.crt -CAkey ca.key \\
        -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost
    openssl req {KEY} -subj /CN=localhost -keyout old.key | openssl x509 -req -CA ca.crt -CAkey ca.key -out old.crt
    openssl req {KEY} -subj /CN=localhost -keyout expired.key | openssl x509 -req -key expired.key -days -1 -out expired.crt
"""
HAS_TLS = "SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE application_name = '{}'"
DISCONNECT = "SELECT pg_terminate_backend(pid) FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE usename = 'app'"


class Clients:
    """Connects the broker and psql to one server. An outcome is `tls`, `plain`, or the words of a refusal."""

    def __init__(self, postgres: Postgres) -> None:
        self.postgres, self.program, self.compared = postgres, cargo("postgres_broker"), 0

    def url(self, query: str, host: str = "localhost") -> str:
        return f"postgres://app@{host}:{self.postgres.port}/app?{query}"

    def variables(self, given: dict[str, str]) -> dict[str, str]:
        return {"HOME": str(self.postgres.folder), "PGPASSWORD": "green tea"} | given

    def broker(self, url: str, **variables: str) -> str:
        name, host = uuid.uuid4().hex, Host(self.postgres.folder)
        url = url.replace("?", f"?application_name={name}&") if "://" in url else f"{url} application_name={name}"
        command = [self.program, f"--url={url}", f"--listen={host.address}", "--lease-ms=0"]
        with host.running(command, self.variables(variables)):
            settled(lambda: host.process.poll() is not None or host.get("/ready")[0] == 200, bool)
            if host.process.poll() is not None:
                check(host.process.returncode == 2, f"the broker ended with {host.process.returncode}")
                return host.output.read_text()
            (has_tls,) = self.postgres.query("postgres", HAS_TLS.format(name))
            return "tls" if has_tls == "t" else "plain"

    def expect(self, outcome: str, url: str, **variables: str) -> None:
        found = self.broker(url, **variables)
        is_right = found == outcome if outcome in ("tls", "plain") else outcome in found
        check(is_right, f"{url} with {variables} gives {found!r}, not {outcome!r}")

    def compare(self, url: str, **variables: str) -> None:
        psql = [self.postgres.programs / "psql", "-XAt", f"--dbname={url}", f"--command={HAS_TLS.format('judge')}"]
        environment = os.environ | self.variables(variables) | {"PGAPPNAME": "judge"}
        judged = subprocess.run(psql, env=environment, cwd=self.postgres.folder, capture_output=True, check=False)
        self.expect({b"t\n": "tls", b"f\n": "plain", b"": "postgres_broker: "}[judged.stdout], url, **variables)
        self.compared += 1

    def serve(self, certificate: str, kind: str = "host") -> None:
        """The role `app` may connect as this kind of line in `pg_hba.conf` says."""
        folder = self.postgres.folder
        (folder / "data/pg_hba.conf").write_text(f"host all kafka all trust\n{kind} all app all scram-sha-256\n")
        key = folder / f"{certificate}.key"
        if AS_USER:
            shutil.chown(key, AS_USER["user"])
        self.postgres.configure(ssl="on", ssl_cert_file=key.with_suffix(".crt"), ssl_key_file=key)


def like_libpq(programs: pathlib.Path) -> str:
    with Postgres(programs) as postgres:
        postgres.query("postgres", "CREATE ROLE app LOGIN PASSWORD 'green tea'")
        postgres.query("postgres", "CREATE DATABASE app OWNER app")
        shell(CERTIFICATES, postgres.folder)
        clients = Clients(postgres)

        for mode in MODES:
            clients.compare(clients.url("sslrootcert=ca.crt"), PGSSLMODE=mode)
        heeds_or_refuses_variables(clients)
        verifies_certificates(clients)
        rejects_invalid_signer(clients)
        explains_an_unsupported_group(clients)
        follows_ca_rotation(clients)
        for kind in ("hostssl", "hostnossl"):
            clients.serve("signed", kind)
            for mode in ("disable", "allow", "require"):
                clients.compare(clients.url(f"sslmode={mode}"))
            # With `hostnossl`, psql would fall back to plaintext.
            clients.expect("tls" if kind == "hostssl" else "only hostnossl", clients.url("sslmode=prefer"))
    return f"{clients.compared} connections end as those of psql"


def heeds_or_refuses_variables(clients: Clients) -> None:
    url, port = clients.url(""), str(clients.postgres.port)
    clients.expect("put the database into the URL", url.replace("/app?", "?"), PGDATABASE="other")
    clients.expect("put the port into the URL", url.replace(f":{port}", ""), PGPORT=port, PGSSLMODE="misspelled")
    clients.expect("put the user into the URL", url.replace("app@", ""), PGUSER="app")
    for name in ("PGSERVICE", "PGHOSTADDR", "PGSSLCERT", "PGSSLCRL", "PGREQUIREAUTH", "PGREQUIRESSL", "PGGSSENCMODE"):
        clients.expect(f"postgres_broker: {name}", url, **{name: "1"})
    clients.expect("channel binding", url, PGCHANNELBINDING="require")
    clients.expect("write disable, allow", url, PGSSLMODE="yes")
    clients.compare(url, PGSSLMODE="")
    clients.compare(url, PGCHANNELBINDING="")

    # The URL wins, and these variables choose nothing else.
    clients.expect("plain", url, PGHOST="a", PGPORT="1", PGUSER="b", PGDATABASE="c", PGGSSENCMODE="disable")
    clients.expect("plain", clients.url("sslmode=disable").replace("/app?", "?"), PGDATABASE="app", PGSSLMODE="require")


def verifies_certificates(clients: Clients) -> None:
    clients.serve("signed")
    for mode in MODES:
        clients.compare(clients.url(f"sslmode={mode}"))
        clients.compare(clients.url(f"sslmode={mode}&sslrootcert=ca.crt", "127.0.0.1"))
        if mode != "prefer":
            clients.compare(clients.url(f"sslmode={mode}"), PGSSLROOTCERT="other.crt")
    clients.expect("set sslmode=disable to accept plaintext", clients.url(""), PGSSLROOTCERT="other.crt")
    pairs = f"host=localhost port = {clients.postgres.port} user=app sslmode='verify-full' sslrootcert=c\\a.crt"
    clients.expect("tls", f"{pairs} password='green tea'", PGPASSWORD="wrong", PGCHANNELBINDING="require")
    clients.expect("cannot read sslrootcert", clients.url("sslmode=require&sslrootcert=missing.crt"))

    system = clients.url("sslrootcert=system")
    clients.expect("tls", system, SSL_CERT_FILE="ca.crt")
    clients.expect("has no valid chain", system, SSL_CERT_FILE="other.crt")
    clients.expect("needs sslmode=verify-full", system, PGSSLMODE="require")

    clients.serve("own")
    shell("mkdir -p home/.postgresql; cp own.crt home/.postgresql/root.crt", clients.postgres.folder)
    for host in ("localhost", "127.0.0.1"):
        clients.compare(clients.url("sslmode=verify-full", host), HOME=f"{clients.postgres.folder}/home")
    clients.serve("expired")
    clients.compare(clients.url("sslmode=verify-ca&sslrootcert=expired.crt"))
    clients.serve("old")
    clients.compare(clients.url("sslmode=require"))
    clients.expect("tls", clients.url("sslmode=verify-full&sslrootcert=old.crt"))


def rejects_invalid_signer(clients: Clients) -> None:
    steps = f"""openssl req -x509 {KEY} -subj /CN=middle -keyout middle.key -out middle.crt -CA ca.crt -CAkey ca.key \\
            -addext keyUsage=digitalSignature
        openssl req -x509 {KEY} -subj /CN=db -keyout leaf.key -out leaf.crt -CA middle.crt -CAkey middle.key \\
            -addext basicConstraints=CA:FALSE
        cat middle.crt >>leaf.crt"""
    shell(steps, clients.postgres.folder)
    clients.serve("leaf")
    for root in ("ca", "middle"):
        clients.compare(clients.url(f"sslmode=verify-ca&sslrootcert={root}.crt"))


def explains_an_unsupported_group(clients: Clients) -> None:
    """PostgreSQL 18 renamed the setting to `ssl_groups`, and still accepts this name."""
    clients.serve("signed")
    clients.postgres.configure(ssl_ecdh_curve="secp521r1")
    clients.expect("ssl_groups or ssl_ecdh_curve", clients.url("sslmode=require"))
    clients.postgres.configure(ssl_ecdh_curve="prime256v1")


def follows_ca_rotation(clients: Clients) -> None:
    """The broker cannot connect while `sslrootcert` is missing, and reconnects once the file has the new certificate."""
    postgres, host = clients.postgres, Host(clients.postgres.folder)
    clients.serve("signed")
    shell("mkdir .postgresql; cp ca.crt .postgresql/root.crt", postgres.folder)
    url = clients.url("application_name=rotation")
    command = [clients.program, f"--url={url}", f"--listen={host.address}", "--lease-ms=1000"]

    # The wait disconnects repeatedly. A disconnect misses a connection that has read the file but is in its handshake.
    def disconnect_and_read_log() -> str:
        postgres.query("postgres", DISCONNECT)
        return host.output.read_text()

    with host.running(command, clients.variables({})):
        host.becomes("serving")
        shell("rm .postgresql/root.crt", postgres.folder)
        # The broker logs one store error per minute, and the first can be a statement that the disconnect interrupted.
        log = settled(disconnect_and_read_log, lambda log: "cannot read sslrootcert" in log, 120)
        check("cannot read sslrootcert" in log, "losing the root certificate disabled verification")
        host.becomes("cut-off")

        clients.serve("own")
        shell("cp own.crt next.crt; mv next.crt .postgresql/root.crt", postgres.folder)
        host.becomes("serving")
        check(postgres.query("postgres", HAS_TLS.format("rotation")) == ["t"], "the new connections do not use TLS")
    shell("rm -r .postgresql", postgres.folder)


def only_the_primary(programs: pathlib.Path) -> str:
    def becomes_ready(status: int) -> None:
        found = settled(lambda: host.get("/ready")[0], lambda found: found == status, 120)
        check(found == status, f"/ready answers {found}, not {status}")

    def stores_a_record(server: Postgres) -> None:
        value = uuid.uuid4().hex
        check(settled(lambda: write(host.address, value), bool), "the broker takes no record")
        rows = server.query("postgres", f"SELECT 1 FROM kafka.blocks WHERE position('{value}' IN bytes) > 0")
        check(rows, "the server that takes writes lacks the record")

    with (
        Postgres(programs) as primary,
        Postgres(programs, primary) as replica,
        socket.create_server(("127.0.0.1", 0)) as silent,
    ):
        servers = ",".join(f"127.0.0.1:{port}" for port in (silent.getsockname()[1], replica.port, primary.port))
        url = f"postgres://kafka@{servers}/postgres?connect_timeout=4"
        host = Host(primary.folder)
        with host.running([cargo("postgres_broker"), f"--url={url}", f"--listen={host.address}", "--lease-ms=2000"]):
            becomes_ready(200)
            stores_a_record(primary)

            # A switchover, in which the connections to the old primary stay open.
            primary.configure(default_transaction_read_only="on")
            becomes_ready(503)
            (written,) = primary.query("postgres", "SELECT pg_current_wal_lsn()")
            has_all = f"SELECT 1 WHERE pg_last_wal_replay_lsn() >= '{written}'"
            check(settled(lambda: replica.query("postgres", has_all), bool), "the replica stays behind")
            replica.query("postgres", "SELECT pg_promote()")
            becomes_ready(200)
            stores_a_record(replica)
            fences = settled(host.fences, bool)
            check(fences == 1, f"the promotion fenced the producers {fences} times")
    return "the broker skips a silent server and a replica, and detects a switchover"
