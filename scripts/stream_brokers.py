"""How scripts/measure-streams starts each broker and its load; not a command."""
import functools
import json
import os
import re
import shutil
import socket
import subprocess
import time
from pathlib import Path

import measuring

JAVA = f"{measuring.JDK}/bin/java"
PARTITIONS = 4
HEAP = "1g"
# A compiler thread that exits would take its CPU time out of the JIT column.
FIXED_COMPILERS = "-XX:-UseDynamicNumberOfCompilerThreads"
START_TIMEOUT = 120
Options = dict[str, object]


class Broker:
    """One process on loopback with its data and log in `folder`. Leaving `with` kills it."""

    warmup_seconds = 10
    process: subprocess.Popen[bytes]

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.log = folder / "broker.log"
        self.port = measuring.free_port()
        self.environment = dict(os.environ)
        self.start_seconds = 0.0

    def command(self) -> list[str]:
        raise NotImplementedError

    def load_command(self, run: str, options: Options) -> list[str]:
        raise NotImplementedError

    def describe(self) -> tuple[str, str]:
        """Its name and its sync policy."""
        raise NotImplementedError

    def is_ready(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def __enter__(self) -> "Broker":
        command = self.command()
        begun = time.monotonic()
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, env=self.environment, stdout=log, stderr=log)
        try:
            while not self.is_ready():
                if self.process.poll() is not None or time.monotonic() - begun > START_TIMEOUT:
                    raise RuntimeError(f"the broker did not start:\n{self.log.read_text()[-2000:]}")
                time.sleep(0.01)
        except BaseException:
            self.__exit__()
            raise
        self.start_seconds = time.monotonic() - begun
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()


class RotaMQ(Broker):
    """With a durable subscription of the given type, or with a persistent share group for None."""

    def __init__(self, folder: Path, subscription_type: str | None, heap: str = HEAP) -> None:
        super().__init__(folder)
        self.type = subscription_type
        self.environment["ROTAMQ_JAVA_OPTS"] = f"-Xmx{heap} {FIXED_COMPILERS} {os.environ.get('ROTAMQ_JAVA_OPTS', '')}"

    def command(self) -> list[str]:
        settings: Options = {
            "mqtt": {"port": self.port},
            "admin": {"port": 0},
            "websocket": {"port": 0},
            "storage": {"sync": "commit"},
        }
        if self.type:
            subscription = {"share": "workers", "filter": "load/#", "type": self.type, "start": "earliest"}
            stream = {"name": "load", "topics": ["load/#"], "partitions": PARTITIONS, "key": "topic-level:2"}
            settings["streams"] = [{**stream, "subscriptions": [subscription]}]
        file = self.folder / "rotamq.yaml"
        file.write_text(json.dumps(settings))
        return [measuring.ROTAMQ, "start", "--config", str(file), "--data", str(self.folder / "data")]

    def is_ready(self) -> bool:
        return " ready:" in self.log.read_text()

    def load_command(self, run: str, options: Options) -> list[str]:
        return measuring.load_command("StreamLoad", run, {**options, "ordered": self.type == "key_shared"})

    def describe(self) -> tuple[str, str]:
        name = f"RotaMQ stream, `{self.type}`" if self.type else "RotaMQ persistent share group"
        return name, "before each acknowledgement"


class Nats(Broker):
    warmup_seconds = 8

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.program = shutil.which("nats-server") or "/usr/sbin/nats-server"

    def command(self) -> list[str]:
        return [self.program, "--addr", "127.0.0.1", "--port", str(self.port), "--jetstream", "--store_dir", "data"]

    def load_command(self, run: str, options: Options) -> list[str]:
        return rival_load("nats", options)

    def describe(self) -> tuple[str, str]:
        version = subprocess.check_output([self.program, "--version"], text=True).split(" v")[-1].strip()
        return f"NATS JetStream {version}", "periodic (its default)"


class Kafka(Broker):
    """One KRaft node that is both broker and controller."""

    warmup_seconds = 35

    def __init__(self, folder: Path, fsync: bool) -> None:
        super().__init__(folder)
        self.fsync = fsync

    def command(self) -> list[str]:
        controller = f"127.0.0.1:{measuring.free_port()}"
        settings = {
            "process.roles": "broker,controller",
            "node.id": 1,
            "listeners": f"PLAINTEXT://127.0.0.1:{self.port},CONTROLLER://{controller}",
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": f"1@{controller}",
            "log.dirs": self.folder / "data",
            "offsets.topic.replication.factor": 1,
            "offsets.topic.num.partitions": 1,
            "share.coordinator.state.topic.replication.factor": 1,
            "share.coordinator.state.topic.min.isr": 1,
            "share.coordinator.state.topic.num.partitions": PARTITIONS,
        }
        file = self.folder / "server.properties"
        file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        java = [JAVA, f"-Xms{HEAP}", f"-Xmx{HEAP}", *measuring.OPTIONS, "-cp", rival_classpath("kafka")]
        tool = [*java, "kafka.tools.StorageTool", "format", "-t", "bWVhc3VyZS1zdHJlYW1zAA", "-c", str(file)]
        formatted = subprocess.run(tool, capture_output=True, text=True, check=False)
        if formatted.returncode != 0:
            raise RuntimeError(f"cannot format Kafka's storage:\n{formatted.stderr[-2000:]}")
        return [*java, FIXED_COMPILERS, "kafka.Kafka", str(file)]

    def load_command(self, run: str, options: Options) -> list[str]:
        return rival_load("kafka", {**options, "partitions": PARTITIONS, "fsync": int(self.fsync)})

    def describe(self) -> tuple[str, str]:
        version = re.findall(r"kafka-clients-([\d.]+)\.jar", rival_classpath("kafka"))[0]
        sync = "before each acknowledgement (`flush.messages=1`)" if self.fsync else "left to the OS (its default)"
        return f"Kafka {version} share group", sync


def rival_load(name: str, options: Options) -> list[str]:
    words = [f"{key}={value}" for key, value in options.items()]
    return [JAVA, f"-Xmx{HEAP}", *measuring.OPTIONS, "-cp", rival_classpath(name), f"{name.capitalize()}Load", *words]


@functools.cache
def rival_classpath(name: str) -> str:
    """Fetches a rival's jars from Maven Central and compiles its load."""
    sources = Path(measuring.BENCH, "rivals")
    target = Path(measuring.BENCH, "target", "rivals", name)
    listing = target / "classpath"
    goal = ["dependency:build-classpath", f"-Dmdep.outputFile={listing}"]
    if not measuring.maven("-f", str(sources / "pom.xml"), "-P", name, *goal):
        raise RuntimeError(f"cannot fetch the jars of {name}")
    jars = listing.read_text()
    files = [sources / "RivalLoad.java", sources / f"{name.capitalize()}Load.java"]
    subprocess.run([f"{measuring.JDK}/bin/javac", "-cp", jars, "-d", target, *files], check=True)
    return f"{target}:{jars}"
