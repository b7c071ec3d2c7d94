"""Plays generated ACLs, and requests of every API, on Kafka with its StandardAuthorizer and on the example broker. The
error codes, the authorized operations and the names that a user gets to see must be equal.
"""

import argparse
import base64
import hashlib
import hmac
import random

from broker import Example, Kafka
from every_api import World, prepare
from programs import check, ending, settled
from raw import Connection, Message

SETTINGS = """
listeners=SASL_PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}
inter.broker.listener.name=SASL_PLAINTEXT
listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
username="admin" password="secret" user_admin="secret" user_bob="secret";
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin;User:ANONYMOUS
broker.session.timeout.ms=900000
"""
OPTIONS = (
    *("--sasl-plain", "admin:secret", "--sasl-scram", "bob:secret", "--late-topics"),
    *("--config", "authorizer.class.name=on", "--config", "super.users=User:admin"),
    *("--config", "offsets.topic.num.partitions=1", "--config", "transaction.state.log.num.partitions=1"),
    *("--config", "share.coordinator.state.topic.num.partitions=1"),
)

# Kafka's numbers.
TOPIC, GROUP, CLUSTER, TRANSACTION = 2, 3, 4, 5
LITERAL, PREFIXED = 3, 4
DENY, ALLOW = 2, 3
ALL = 2
HOSTS = ("127.0.0.1", "127.0.0.0/8", "127.0.0.1/32", "127.0.0.2/31", "0.0.0.0/0", "10.0.0.0/8", "::/0", "localhost")
EVERY_ACL = {"ResourceTypeFilter": 1, "PatternTypeFilter": 1, "Operation": 1, "PermissionType": 1}

NAMES = ("Name", "Topic", "TopicName", "GroupId", "TransactionalId", "ResourceName", "Key", "Feature")
# Lists whose contents do not depend on rights.
SKIPPED = ("Configs", "Nodes", "Members", "Assignment")


def generate(choices: random.Random, prefix: str) -> list[Message]:
    """Up to 24 ACLs. In some rounds, they are exceptions to ACLs that allow everything."""
    acls = set()
    for kind in (TOPIC, GROUP, CLUSTER, TRANSACTION):
        everything = "kafka-cluster" if kind == CLUSTER else "*"
        if choices.random() < 0.4:
            acls.add((kind, everything, LITERAL, "User:bob", "*", ALL, ALLOW))

        for _ in range(choices.randrange(6)):
            name = choices.choice([everything, *(prefix + end for end in ("", "a", "a", "ab", "d", "m"))])
            pattern = choices.choice((LITERAL, PREFIXED))
            principal = choices.choice(("User:bob", "User:bob", "User:*", "User:eve"))
            host = choices.choice(HOSTS) if choices.random() < 0.4 else "*"
            permission = choices.choice((ALLOW, ALLOW, DENY))
            name = everything if kind == CLUSTER else name
            acls.add((kind, name, pattern, principal, host, choices.randrange(ALL, 13), permission))

    fields = ("ResourceType", "ResourceName", "ResourcePatternType", "Principal", "Host", "Operation", "PermissionType")
    return [dict(zip(fields, acl, strict=True)) for acl in sorted(acls)]


def set_acls(admin: Connection, acls: list[Message]) -> None:
    def listed() -> int:
        return sum(len(resource["Acls"]) for resource in admin.ask("DescribeAcls", 3, **EVERY_ACL)["Resources"])

    # Kafka's broker hears of a change after its controller has answered.
    prepare(admin, "DeleteAcls", 3, Filters=[EVERY_ACL])
    check(settled(listed, lambda count: count == 0) == 0, "deleted ACLs are still listed")
    prepare(admin, "CreateAcls", 3, Creations=acls)
    check(settled(listed, lambda count: count == len(acls)) == len(acls), "new ACLs are not listed")


def essence(value: object, prefix: str) -> str:
    """The codes, operations and names of a response, in a fixed order, without what other rounds have made."""
    if isinstance(value, list):
        elements = (essence(element, prefix) for element in value)
        return " ".join(sorted(filter(None, elements)))
    if not isinstance(value, dict):
        return ""

    parts = []
    for name, field in value.items():
        if name in NAMES and isinstance(field, str) and field.startswith("round-") and not field.startswith(prefix):
            return ""
        if name in NAMES or name.endswith(("ErrorCode", "AuthorizedOperations")):
            parts.append(f"{name}={field}")
        elif name not in SKIPPED and (inner := essence(field, prefix)):
            parts.append(f"{name}[{inner}]")
    return f"({' '.join(parts)})" if parts else ""


def play(admin: Connection, user: Connection, prefix: str, acls: list[Message]) -> list[tuple[str, str]]:
    world = World(admin, prefix)
    set_acls(admin, acls)
    return [
        (f"{api} v{version} {fields}", essence(user.ask(api, version, **fields), prefix))
        for api, version, fields in world.requests()
    ]


def plain(address: str, name: str) -> Connection:
    connection = Connection(address)
    connection.ask("SaslHandshake", 1, Mechanism="PLAIN")
    authenticate(connection, f"\0{name}\0secret")
    return connection


def scram(address: str, name: str) -> Connection:
    connection = Connection(address)
    connection.ask("SaslHandshake", 1, Mechanism="SCRAM-SHA-256")
    first = f"n={name},r=nonce"
    challenge = authenticate(connection, f"n,,{first}")

    fields = dict(field.split("=", 1) for field in challenge.split(","))
    salted = hashlib.pbkdf2_hmac("sha256", b"secret", base64.b64decode(fields["s"]), int(fields["i"]))
    key = hmac.digest(salted, b"Client Key", "sha256")
    final = f"c=biws,r={fields['r']}"
    signature = hmac.digest(hashlib.sha256(key).digest(), f"{first},{challenge},{final}".encode(), "sha256")
    proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
    authenticate(connection, f"{final},p={base64.b64encode(proof).decode()}")
    return connection


def authenticate(connection: Connection, token: str) -> str:
    answer = connection.ask("SaslAuthenticate", 2, AuthBytes=token)
    check(answer["ErrorCode"] == 0, f"cannot log in: {answer}")
    return bytes(answer["AuthBytes"]).decode()


def compare(kafka: str, ours: str, seed: int, rounds: int) -> None:
    sides = [(plain(kafka, "admin"), plain(kafka, "bob")), (plain(ours, "admin"), scram(ours, "bob"))]
    compared, differences = 0, {}
    for number in range(rounds):
        prefix = f"round-{seed}-{number}-"
        acls = generate(random.Random(prefix), prefix)
        theirs, mine = (play(admin, user, prefix, acls) for admin, user in sides)

        compared += len(theirs)
        for step, ((request, expected), (_, found)) in enumerate(zip(theirs, mine, strict=True)):
            if expected != found:
                shown = [tuple(acl.values()) for acl in acls]
                differences.setdefault(step, f"{request}\n  ACLs:  {shown}\n  Kafka: {expected}\n  ours:  {found}")

    check(not differences, f"{len(differences)} requests differ:\n" + "\n".join(differences.values()))
    print(f"{compared} answers under {rounds} sets of ACLs are equal")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    parser.add_argument("--rounds", type=int, default=15)
    parser.add_argument("--open", action="store_true", help="sets allow.everyone.if.no.acl.found")
    options = parser.parse_args()
    print(f"seed {options.seed}", flush=True)

    setting = f"allow.everyone.if.no.acl.found={str(options.open).lower()}"
    with Kafka(SETTINGS + setting) as kafka, Example(options=(*OPTIONS, "--config", setting)) as ours:
        compare(kafka.address, ours.address, options.seed, options.rounds)


if __name__ == "__main__":
    ending(main)
