"""Builds an image's root directory by the steps of a Containerfile. This machine's programs are the base image."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
from dataclasses import dataclass, field
from pathlib import Path

from world import layout, network
from world.system import run

JAVA_HOME = "/opt/java/openjdk"
BASE_ENVIRONMENT = {"PATH": f"{JAVA_HOME}/bin:/usr/local/bin:/usr/sbin:/usr/bin", "JAVA_HOME": JAVA_HOME}
BORROWED = ("usr/bin", "usr/sbin", "usr/lib", "usr/lib64", "usr/share", "etc/alternatives", "etc/ssl/certs",
            "etc/ssl/openssl.cnf", "etc/java*")
DEVICES = ("null", "zero", "full", "random", "urandom")
# Kubernetes ignores these instructions, except for FROM and its ARG, for which this machine stands in.
IGNORED = ("ARG", "FROM", "VOLUME", "EXPOSE", "HEALTHCHECK")


@dataclass
class Image:
    root: Path
    environment: dict[str, str] = field(default_factory=lambda: dict(BASE_ENVIRONMENT))
    entrypoint: list[str] = field(default_factory=list)
    arguments: list[str] = field(default_factory=list)
    directory: str = "/"
    user: int = 0
    group: int = 0


def bind(source: Path, target: Path, read_only: bool) -> list[str]:
    """Returns shell commands that create the target and mount the source there."""
    where = shlex.quote(str(target))
    create = f"mkdir -p {where}" if source.is_dir() else f"install -D /dev/null {where}"
    options = "bind,ro" if read_only else "bind"
    return [f"[ -e {where} ] || {create}", f"mount -o {options} {shlex.quote(str(source))} {where}"]


def base_mounts(root: Path) -> list[str]:
    """Returns shell commands that mount the base image's programs and devices below the root."""
    commands = bind(_java_home(), root / JAVA_HOME[1:], True)
    for source in (path for pattern in BORROWED for path in Path("/").glob(pattern)):
        commands += bind(source, root / source.relative_to("/"), True)
    for device in DEVICES:
        commands += bind(Path("/dev", device), root / "dev" / device, False)
    return commands


def build(distribution: Path) -> Image:
    image = Image(layout.STATE / "images" / distribution.name)
    _create_base(image.root)
    text = (distribution / "deploy/Containerfile").read_text().replace("\\\n", "")
    for instruction, rest in re.findall(r"^([A-Z]+) +(.*)$", text, re.MULTILINE):
        _apply(image, distribution, instruction, rest)
    return image


def _apply(image: Image, context: Path, instruction: str, rest: str) -> None:
    if instruction == "RUN":
        variables = [f"{name}={value}" for name, value in image.environment.items()]
        step = ["chroot", f"--userspec={image.user}:{image.group}", str(image.root), "env", "-i", *variables]
        script = [*base_mounts(image.root), shlex.join([*step, "sh", "-c", rest])]
        run("unshare", "--mount", "bash", "-ec", "\n".join(script))
    elif instruction == "COPY":
        source, target = rest.split()
        shutil.copytree(context / source, image.root / target.lstrip("/"), symlinks=True)
    elif instruction == "ENV":
        image.environment.update(pair.partition("=")[::2] for pair in shlex.split(rest))
    elif instruction == "USER":
        image.user, image.group = map(int, rest.split(":"))
    elif instruction == "WORKDIR":
        image.directory = rest
    elif instruction == "ENTRYPOINT":
        image.entrypoint = json.loads(rest)
    elif instruction == "CMD":
        image.arguments = json.loads(rest)
    elif instruction not in IGNORED:
        raise ValueError(f"the test bed lacks the Containerfile instruction {instruction}: add it to {__file__}")


def _create_base(root: Path) -> None:
    for directory in ("etc", "dev", "proc", "root", "tmp", "usr/local/bin", "var/lib", "var/log"):
        (root / directory).mkdir(parents=True)
    (root / "tmp").chmod(0o1777)
    for name in ("bin", "sbin", "lib", "lib64"):
        (root / name).symlink_to(f"usr/{name}")
    for name, target in (("fd", "fd"), ("stdin", "fd/0"), ("stdout", "fd/1"), ("stderr", "fd/2")):
        (root / "dev" / name).symlink_to(f"/proc/self/{target}")
    (root / "etc/passwd").write_text("root:x:0:0::/root:/bin/sh\n")
    (root / "etc/group").write_text("root:x:0:\n")
    (root / "etc/login.defs").touch()
    (root / "etc/nsswitch.conf").write_text(network.NSSWITCH)


def _java_home() -> Path:
    """Returns the newest Java in /usr/lib/jvm and JAVA_HOME."""
    releases = [*Path("/usr/lib/jvm").glob("*/release"), *Path(os.environ.get("JAVA_HOME", "/")).glob("release")]
    if not releases:
        raise RuntimeError("found no Java for the images: set JAVA_HOME")
    return max(releases, key=lambda file: int(re.findall(r'JAVA_VERSION="(\d+)', file.read_text())[0])).parent
