"""Runs the image of scripts/try-image without an engine: namespaces, and a read-only root."""
import itertools
import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

WORK = Path("/run/try")
IMAGE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "rotamq/image"
CONFIG = json.loads((IMAGE / "image.json").read_text())["OCIv1"]["config"]
ENTRYPOINT: list[str] = CONFIG["Entrypoint"]
[VOLUME] = CONFIG["Volumes"]
UID, GID = map(int, CONFIG["User"].split(":"))
CURL = ["curl", "-sS", "--noproxy", "*", "--max-time", "20"]
HOST_NUMBERS = itertools.count(2)


def run(*command: object, stdin: str = "") -> str:
    return subprocess.run([str(word) for word in command], input=stdin, text=True, capture_output=True,
                          check=True, timeout=90).stdout


def eventually(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 300
    failure = None
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except subprocess.CalledProcessError as error:
            failure = error.stderr
        time.sleep(1)
    raise TimeoutError(f"{what}: {failure}")


def isolate() -> None:
    """In a new mount and network namespace: makes the work directory, the hosts file and the bridge."""
    run("mount", "-t", "tmpfs", "-o", "mode=755", "none", "/run")
    WORK.mkdir()
    (WORK / "hosts").write_text("127.0.0.1 localhost\n")
    (WORK / "resolv.conf").touch()
    run("mount", "--bind", WORK / "hosts", "/etc/hosts")
    run("ip", "-batch", "-", stdin="link add bridge0 up address 02:00:00:00:00:01 type bridge\naddress add 192.0.2.1/24 dev bridge0")


def resolve(name: str, address: str) -> None:
    hosts = [line for line in (WORK / "hosts").read_text().splitlines() if line.split()[1] != name]
    (WORK / "hosts").write_text("\n".join([*hosts, f"{address} {name}\n"]))


def volume(path: Path) -> Path:
    """Creates it if it is missing, for the image's user."""
    if not path.exists():
        run("mount", "--mkdir", "-t", "tmpfs", "-o", f"uid={UID},gid={GID},mode=755", "none", path)
    return path


@dataclass
class Container:
    host: str
    command: list[str]
    env: dict[str, str]
    mounts: dict[str, Path]
    probes: list[list[str]] = field(default_factory=list)
    address: str = field(init=False)
    process: subprocess.Popen[bytes] = field(init=False)

    def attach(self) -> None:
        """Gives it a new address, as a recreated container gets."""
        number = next(HOST_NUMBERS)
        self.address = f"192.0.2.{number}"
        run("ip", "-batch", "-", stdin=f"""netns add {self.address}
            link add veth{number} up master bridge0 type veth peer eth0 netns {self.address}""")
        run("ip", "-n", self.address, "-batch", "-",
            stdin=f"address add {self.address}/24 dev eth0\nlink set eth0 up\nlink set lo up")
        resolve(self.host, self.address)

    def inside(self, *command: str) -> list[str]:
        """The command line that runs a command with this container's files, user and network."""
        root = (IMAGE / "root").resolve()
        mounts = {"/tmp": WORK / self.host / "tmp"} | self.mounts
        script = [f"hostname {self.host.split('.')[0]}", f"mount --bind {root} {root}", f"mount -t proc none {root}/proc",
                  f"mount --rbind /dev {root}/dev", f"touch {root}/etc/hosts",
                  *(f"mount --bind {WORK / name} {root}/etc/{name}" for name in ("hosts", "resolv.conf")),
                  *(f"mount --mkdir --bind {volume(source)} {root}{target}" for target, source in mounts.items()),
                  f"mount -o remount,bind,ro {root}", 'exec "$@"']
        env = dict(each.split("=", 1) for each in CONFIG["Env"])
        env["ROTAMQ_JAVA_OPTS"] += " -XX:MaxRAM=2g -XX:TieredStopAtLevel=1"

        def expand(text: str) -> str:
            return re.sub(r"\$\((\w+)\)", lambda name: env[name[1]], text)

        for name, value in self.env.items():
            env[name] = expand(value)
        return ["ip", "netns", "exec", self.address, "unshare", "--uts", "--mount", "--pid", "--kill-child",
                "sh", "-ec", "\n".join(script), "sh", "chroot", f"--userspec={UID}:{GID}", "--groups=", str(root),
                "env", "-i", "-C", CONFIG["WorkingDir"], *map("=".join, env.items()), *map(expand, command)]

    def start(self) -> None:
        with open(WORK / f"{self.host}.log", "ab") as log:
            self.process = subprocess.Popen(self.inside(*self.command), stdout=log, stderr=log)

    def is_healthy(self) -> bool:
        assert self.process.poll() is None, f"{self.host} has exited"
        for probe in self.probes:
            run(*self.inside(*(word.replace("POD_IP", self.address) for word in probe)))
        return True

    def public_ports(self) -> set[int]:
        sockets = [line.split()[3] for line in run("ss", "-N", self.address, "-Hltn").splitlines()]
        return {int(each.rsplit(":", 1)[1]) for each in sockets if "127.0.0.1" not in each}

    @contextmanager
    def losing_packets_to(self, *others: "Container") -> Iterator[None]:
        for other in others:
            run("ip", "-n", self.address, "neighbour", "replace", other.address, "dev", "eth0",
                "lladdr", "02:00:00:00:00:99", "nud", "permanent")
        yield
        for other in others:
            run("ip", "-n", self.address, "neighbour", "delete", other.address, "dev", "eth0")

    @contextmanager
    def without_free_inodes(self) -> Iterator[None]:
        data = self.mounts[VOLUME]
        usage = os.statvfs(data)
        run("mount", "-o", f"remount,nr_inodes={usage.f_files - usage.f_ffree + 1}", data)
        (data / "last-inode").touch()
        yield
        run("mount", "-o", f"remount,nr_inodes={usage.f_files}", data)

    def signal(self, number: signal.Signals) -> None:
        """Sends it to the container's first process, as an engine does."""
        pid = self.process.pid
        os.kill(int(Path(f"/proc/{pid}/task/{pid}/children").read_text()), number)

    def kill(self) -> None:
        self.signal(signal.SIGKILL)
        self.process.wait()


def bring_up(containers: list[Container]) -> None:
    for container in containers:
        container.attach()
    for container in containers:
        container.start()
    for container in containers:
        eventually(f"{container.host} is healthy", container.is_healthy)


def stop(containers: list[Container]) -> None:
    for container in containers:
        container.signal(signal.SIGTERM)
    for container in containers:
        assert container.process.wait(120) == 0, f"{container.host} did not stop gracefully"
