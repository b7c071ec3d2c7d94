"""A PostgreSQL server on loopback."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
from functools import partial
from typing import Any, Self

from broker import free_ports
from programs import CACHE, check, run, settled, tail

CONDA = CACHE / "postgresql"
# PostgreSQL refuses to run as root.
AS_USER: dict[str, Any] = {"user": "nobody"} if os.geteuid() == 0 else {}


def install_postgres() -> pathlib.Path | None:
    """Returns the folder of PostgreSQL's programs: Debian's, or else conda-forge's. Only CI must have them."""
    for program in [*pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), *CONDA.glob("bin/initdb")]:
        return program.parent
    if not shutil.which("micromamba"):
        check(os.environ.get("CI") != "true", "micromamba is needed to install PostgreSQL")
        print("skipped: the parts on PostgreSQL, because micromamba is missing to install it")
        return None

    channel = ["--override-channels", "--channel", "conda-forge"]
    run(["micromamba", "create", "--yes", "--quiet", "--prefix", str(CONDA), *channel, "postgresql"])
    return CONDA / "bin"


class Postgres:
    """A new server, which ends with the `with` block. `url` lacks only the name of a database.
    With `primary`, it is a replica of that server."""

    def __init__(self, programs: pathlib.Path, primary: Postgres | None = None) -> None:
        self.primary = primary
        self.programs, self.port = programs, free_ports(1)[0]
        self.url = f"postgres://kafka@127.0.0.1:{self.port}"
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="postgres-"))
        self.output = self.folder / "output"
        if AS_USER:
            shutil.chown(self.folder, AS_USER["user"])

    def __enter__(self) -> Self:
        command = ["initdb", "--username=kafka", "--auth=trust", "--encoding=UTF8", "--locale=C"]
        if self.primary:
            command = ["pg_basebackup", f"--dbname={self.primary.url}", "--write-recovery-conf", "--checkpoint=fast"]
        status = self.spawn(*command, "--no-sync").wait()
        check(status == 0, f"{command[0]} has failed:\n{tail(self.output.read_bytes())}")
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        # Unlike a kill, this removes the shared memory.
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait()
        shutil.rmtree(self.folder)

    def spawn(self, program: str, *options: str) -> subprocess.Popen[bytes]:
        command = [str(self.programs / program), "-D", str(self.folder / "data"), *options]
        with self.output.open("ab") as output:
            return subprocess.Popen(command, stdout=output, stderr=output, cwd=self.folder, **AS_USER)

    def start(self) -> None:
        def is_ready() -> bool:
            # After a kill, a start fails for as long as a process of the old server is left.
            if self.process.poll() is not None:
                self.process = self.spawn("postgres", *options)
            probe = [str(self.programs / "pg_isready"), "--quiet", f"--dbname={self.url}/postgres"]
            return subprocess.run(probe, check=False).returncode == 0

        options = ["-h", "127.0.0.1", "-p", str(self.port), "-k", "", "-c", "max_connections=300"]
        self.process = self.spawn("postgres", *options)
        check(settled(is_ready, bool), f"PostgreSQL does not start:\n{tail(self.output.read_bytes())}")

    def kill(self) -> None:
        """Sends SIGKILL to the server and to each of its children, which have process groups of their own."""
        pid = self.process.pid
        self.process.send_signal(signal.SIGSTOP)
        for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(child), signal.SIGKILL)
        self.process.kill()
        self.process.wait()

    def configure(self, **settings: object) -> None:
        """Changes settings, and waits until new connections have them and the current `pg_hba.conf`."""
        for name, value in settings.items():
            self.query("postgres", f"ALTER SYSTEM SET {name} = '{value}'")
        loaded = partial(self.query, "postgres", "SELECT pg_conf_load_time()")
        before = loaded()
        self.process.send_signal(signal.SIGHUP)
        check(settled(loaded, lambda time: time != before) != before, "PostgreSQL does not reload")

    def create(self, database: str) -> str:
        """Creates a database, and returns its URL."""
        self.query("postgres", f'CREATE DATABASE "{database}"')
        return f"{self.url}/{database}"

    def dump(self, database: str, file: pathlib.Path) -> None:
        run([str(self.programs / "pg_dump"), "--no-owner", f"--dbname={self.url}/{database}", f"--file={file}"])

    def load(self, database: str, file: pathlib.Path) -> None:
        psql = [str(self.programs / "psql"), "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1"]
        run([*psql, f"--dbname={self.url}/{database}", f"--file={file}"])

    def query(self, database: str, sql: str) -> list[str]:
        """Returns a line for each row, with `|` between the columns."""
        psql = [str(self.programs / "psql"), "--no-psqlrc", "--no-align", "--tuples-only", "--quiet"]
        return run([*psql, f"--dbname={self.url}/{database}", f"--command={sql}"]).decode().splitlines()
