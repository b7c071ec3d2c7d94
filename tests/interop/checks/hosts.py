"""A durable broker as a process with probes, and what its manual says."""

import contextlib
import http.client
import os
import pathlib
import re
import signal
import subprocess
from collections.abc import Iterator, Sequence

from broker import free_ports
from programs import ROOT, check, run, settled, tail

MANUAL = (ROOT / "docs/running.md").read_text()


def block(language: str, page: str = MANUAL, number: int = 0) -> str:
    return re.findall(rf"(?s)```{language}\n(.*?)```", page)[number]


def client_settings(client: str) -> list[str]:
    """The failover settings that the manual recommends for `Java` or `librdkafka`."""
    page = (ROOT / "docs/clients.md").read_text()
    return re.findall("`(.*?)`", re.findall(rf"(?m)^\| {client} \|.*", page)[0])


def recipe(start: str, page: str = MANUAL) -> str:
    """The manual's first command that starts with these words."""
    return next(line for line in page.splitlines() if line.startswith(start))


def shell(line: str, folder: pathlib.Path, *variables: str) -> None:
    run(["env", *variables, "sh", "-ec", line], folder=folder)


def write(address: str, value: str, *settings: str) -> bool:
    """Whether kcat can write to the topic `t`. It ends at once if its connection fails."""
    command = ["kcat", "-b", address, "-t", "t", "-p", "0", "-P", *(f"-X{setting}" for setting in settings)]
    return subprocess.run(command, input=value.encode(), capture_output=True, timeout=120, check=False).returncode == 0


class Host:
    """One process, which can be started again. It runs in `folder`."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.port, self.http = free_ports(2)
        self.address = f"127.0.0.1:{self.port}"
        self.folder, self.output = folder, folder / f"output-{self.port}"

    def start(self, command: Sequence[str], variables: dict[str, str]) -> None:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("KAFKA_")}
        command = [*command, f"--http=127.0.0.1:{self.http}"]
        with self.output.open("ab") as output:
            self.process = subprocess.Popen(
                command, stdout=output, stderr=output, cwd=self.folder, env=inherited | variables
            )

    @contextlib.contextmanager
    def running(self, command: Sequence[str], variables: dict[str, str] | None = None) -> Iterator[Host]:
        self.start(command, variables or {})
        try:
            yield self
        except Exception:
            print(f"-- the last words of {self.address}:\n{tail(self.output.read_bytes())}", flush=True)
            raise
        finally:
            self.process.kill()
            self.process.wait()

    def get(self, path: str, method: str = "GET") -> tuple[int, str]:
        """The status and the body, or 0 without an answer."""
        try:
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.http, timeout=10)) as connection:
                connection.request(method, path)
                response = connection.getresponse()
                return response.status, response.read().decode()
        except OSError:
            return 0, ""

    def role(self) -> str:
        check(self.process.poll() is None, f"the broker ended with {self.process.returncode}")
        return self.get("/health")[1].partition(" ")[0]

    def becomes(self, role: str) -> None:
        found = settled(self.role, lambda found: found == role, 120)
        check(found == role, f"{self.address} is {found!r}, not {role}")

    def fences(self) -> int:
        """How often the broker has fenced the transactional producers after a restore."""
        return self.output.read_text().count("fenced the transactional producers")

    def stop(self) -> None:
        self.process.send_signal(signal.SIGTERM)
        check(self.process.wait(60) == 0, f"the broker ended with {self.process.returncode}")


@contextlib.contextmanager
def serving(folder: pathlib.Path, *command: str) -> Iterator[Host]:
    host = Host(folder)
    with host.running([*command, f"--listen={host.address}"]):
        host.becomes("serving")
        yield host
        host.stop()
