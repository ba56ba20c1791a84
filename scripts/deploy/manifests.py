"""Turns the Compose file and the chart's objects into containers."""
import base64
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from .containers import CURL, ENTRYPOINT, GID, WORK, Container, run

ROOT = Path(__file__).resolve().parents[2]
NAMESPACE = "iot"
Object = dict[str, Any]


def compose() -> Iterator[Container]:
    for name, service in yaml.safe_load((ROOT / "deploy/compose.yaml").read_text())["services"].items():
        volumes = [volume.split(":") for volume in service["volumes"]]
        yield Container(service.get("hostname", name), ENTRYPOINT + service["command"], service.get("environment", {}),
                        {volume[1]: WORK / "volumes" / volume[0] for volume in volumes},
                        [service["healthcheck"]["test"][1:]] if "healthcheck" in service else [])


def secret(name: str) -> Path:
    """The directory with one file per key."""
    path = WORK / "secrets" / name
    path.mkdir(parents=True, exist_ok=True)
    return path


class Release:
    """The rendered chart."""

    def __init__(self, name: str, *options: object) -> None:
        text = run("helm", "template", "-n", NAMESPACE, name, ROOT / "deploy/helm", *options)
        self.objects: list[Object] = list(yaml.safe_load_all(text))
        for each in self.objects:
            if each["kind"] == "Secret":
                for key, value in each["data"].items():
                    (secret(each["metadata"]["name"]) / key).write_bytes(base64.b64decode(value))

    def specs(self, kind: str) -> list[Object]:
        return [each["spec"] for each in self.objects if each["kind"] == kind]

    def pods(self, kind: str) -> list[Container]:
        [workload] = [each for each in self.objects if each["kind"] == kind]
        spec = workload["spec"]
        return [pod(f"{workload['metadata']['name']}-{ordinal}", spec.get("serviceName", "pod"), spec["template"]["spec"])
                for ordinal in range(spec.get("replicas", 1))]


def pod(name: str, subdomain: str, spec: Object) -> Container:
    [container] = spec["containers"]
    fields = {"metadata.name": name, "metadata.namespace": NAMESPACE}

    def value(variable: Object) -> str:
        match variable:
            case {"valueFrom": {"fieldRef": {"fieldPath": path}}}:
                return fields[path]
            case {"valueFrom": {"secretKeyRef": reference}}:
                return (secret(reference["name"]) / reference["key"]).read_text()
        return variable["value"]

    for volume in spec["volumes"]:
        if "emptyDir" not in volume:
            project(volume, WORK / name / volume["name"])
    gets = [probe["httpGet"] for key, probe in container.items() if key.endswith("Probe")]
    # Like the kubelet, the probes verify no certificate.
    probes = [[*CURL, "-fk", f"{get.get('scheme', 'http')}://POD_IP:{get['port']}{get['path']}"] for get in gets]
    return Container(f"{name}.{subdomain}", container.get("command", ENTRYPOINT) + container["args"],
                     {each["name"]: value(each) for each in container["env"]},
                     {each["mountPath"]: WORK / name / each["name"] for each in container["volumeMounts"]}, probes)


def project(volume: Object, target: Path) -> None:
    """Copies the keys of Secrets, which root owns and the pod's group may read."""
    options = volume.get("projected") or volume["secret"]
    target.mkdir(parents=True, exist_ok=True)
    for source in [each["secret"] for each in options.get("sources", [{"secret": options}])]:
        keys = secret(source.get("name") or source["secretName"])
        for item in source.get("items") or [{"key": file.name, "path": file.name} for file in keys.iterdir()]:
            file = Path(shutil.copy(keys / item["key"], target / item["path"]))
            shutil.chown(file, 0, GID)
            file.chmod(options["defaultMode"])
