"""Builds the Dockerfile, on base images that are made from Debian's packages and this machine's JDK and Maven."""

import shutil
from pathlib import Path

from engine import HOME, JDK, ROOT, EngineCase, run

BASES = ["docker.io/library/maven:3.10-eclipse-temurin-25", "docker.io/library/debian:stable-slim"]
MAVEN = Path(shutil.which("mvn") or "mvn").resolve().parents[1]


class Dockerfile(EngineCase):
    def test_its_image_is_healthy_and_has_kafkas_tools(self):
        for name in BASES:
            path = "ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/maven/bin"
            run("podman", "import", "--change", path, HOME / "netcat-openbsd.tar", name)

        # Maven finds all that it needs in an overlay of this machine's repository.
        # The trust store of a JDK from a Debian package is a link into /etc/ssl.
        run("podman", "build", "--format=docker", "--pull-never", "--network=none", "--layers=false", "-t", "built",
            "-v", f"{JDK}:/opt/jdk:ro", "-v", f"{MAVEN}:/opt/maven:ro", "-v", "/etc/ssl/certs:/etc/ssl/certs:ro",
            "-v", f"{Path.home()}/.m2:/root/.m2:O", ROOT, timeout=1800)

        node = self.start("built")
        self.assertEqual(node.shell("kafka-topics.sh --create --topic orders").stdout, "Created topic orders.\n")
        self.assertEqual(node.exec("id", "-u").stdout, "10001\n")
