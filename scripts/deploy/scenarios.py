"""What a deployed cluster must survive."""
import json
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .containers import CURL, ENTRYPOINT, WORK, Container, bring_up, eventually, run, stop


@dataclass
class Cluster:
    nodes: list[Container]
    folder: Path
    token: str
    password: str

    @property
    def ca(self) -> Path:
        return self.folder / "client-ca.pem"

    def login(self, node: Container) -> list[object]:
        return ["-h", node.address, "-p", 8883, "--cafile", self.ca, "-u", "app", "-P", self.password, "-q", 1]

    def get(self, node: Container, path: str, *options: str) -> str:
        return run(*CURL, "--cacert", self.ca, "--oauth2-bearer", self.token, *options, f"https://{node.address}:8080/{path}")

    def rotamq(self, node: Container, *arguments: str) -> str:
        """Runs a command in the container."""
        return run(*node.inside("env", f"ROTAMQ_TOKEN={self.token}", *ENTRYPOINT, *arguments, "--config=/etc/rotamq/rotamq.yaml"))

    def is_replicated(self) -> bool:
        states = [json.loads(self.get(each, "api/v1/cluster", "-f")).get("replication", {}) for each in self.nodes]
        return all(state.get("replicas") == 3 and state["settled"] for state in states)

    def publishes(self, node: Container, topic: str, *message: str, stdin: str = "") -> bool:
        """mosquitto_pub reports a refusal only as a warning."""
        command = ["timeout", 20, "mosquitto_pub", *self.login(node), "-V", 5, "-t", topic, *message]
        done = subprocess.run(list(map(str, command)), input=stdin, text=True, capture_output=True)
        return not (done.returncode or done.stderr)

    def receive(self, node: Container, client: str, topic: str, *options: object) -> str:
        return run("mosquitto_sub", *self.login(node), "-c", "-i", client, "-t", topic, "-W", 20, *options)

    def expect_job(self, node: Container, job: str) -> None:
        eventually(f"{job} arrives", lambda: job in self.receive(node, "worker", "$share/pool/jobs", "-C", 1))


def try_restarts(cluster: Cluster) -> None:
    """A group's backlog must survive a killed node, and a restart of all nodes at new addresses."""
    first, second, third = cluster.nodes
    eventually("three replicas", cluster.is_replicated)
    for anonymous in (["mosquitto_pub", "-h", first.address, "-p", "8883", "--cafile", cluster.ca, "-t", "a", "-n"],
                      [*CURL, "-f", "--cacert", cluster.ca, f"https://{first.address}:8080/api/v1/groups"]):
        refusal = subprocess.run(anonymous, capture_output=True, text=True).stderr
        assert "not authorised" in refusal or "401" in refusal, f"{anonymous[0]} without a login: {refusal}"
    assert "3 replicas in sync" in cluster.rotamq(first, "doctor")
    cluster.receive(first, "worker", "$share/pool/jobs", "-E")
    assert cluster.publishes(first, "jobs", "-m", "job 1")
    first.kill()
    cluster.expect_job(second, "job 1")
    assert second.is_healthy() and third.is_healthy(), "the loss of one node must leave the others in service"
    eventually("the doctor misses the node", lambda: "is down since" in cluster.get(second, "api/v1/doctor"))
    bring_up([first])
    eventually("the killed node is back in sync", cluster.is_replicated)

    assert cluster.publishes(third, "jobs", "-m", "job 2")
    stop(cluster.nodes)
    bring_up(cluster.nodes)
    cluster.expect_job(first, "job 2")


def try_failures(cluster: Cluster) -> None:
    """The majority takes over from a node that lacks inodes or a link, and the node comes back."""
    first, second, third = cluster.nodes

    def health(node: Container) -> str:
        return cluster.get(node, "health/ready").strip()

    def serves_all_partitions(node: Container) -> bool:
        return all(cluster.publishes(node, f"events/{key}", "-m", "x") for key in range(24))

    def await_healed(failure: str) -> None:
        eventually(f"all are in sync after {failure}", cluster.is_replicated)
        eventually(f"all are ready after {failure}", lambda: all(health(each) == "ready" for each in cluster.nodes))

    stream = ["-H", "Content-Type: application/json", "-d", '{"name": "events", "topics": ["events/#"], "partitions": 6}']
    eventually("a stream", lambda: '"events"' in cluster.get(first, "api/v1/streams", "-f")
               or cluster.get(first, "api/v1/streams", "-f", *stream))
    eventually("the stream takes messages", lambda: serves_all_partitions(first))
    await_healed("creating a stream")

    with third.without_free_inodes():
        eventually("a new log segment is due",
                   lambda: cluster.publishes(first, "events/0", "-l", stdin=f"{'x' * 60_000}\n" * 100))
        eventually("the failed replica is reported",
                   lambda: "it is being restarted" in (WORK / f"{third.host}.log").read_text())
        assert health(third) != "ready"
    await_healed("a lack of inodes")

    with first.losing_packets_to(second):
        eventually("the link is missed", lambda: "no link to" in health(second))
        for node in cluster.nodes:
            eventually(f"{node.host} serves despite one-way loss", lambda node=node: serves_all_partitions(node))
    await_healed("one-way loss")

    cluster.receive(second, "device", "commands", "-E")
    assert cluster.publishes(second, "commands", "-m", "queued")
    with second.losing_packets_to(first, third):
        eventually("a cut-off node's session is adopted", lambda: "queued" in cluster.receive(first, "device", "commands", "-C", 1))
        eventually("the majority serves", lambda: serves_all_partitions(third))
    await_healed("a node was cut off")
