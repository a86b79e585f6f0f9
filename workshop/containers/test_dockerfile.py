"""Builds the Dockerfile, on base images that are made from Debian's packages and this machine's JDK."""

from pathlib import Path

from engine import HOME, JDK, ROOT, EngineCase, run

BASES = {"maven": "docker.io/library/eclipse-temurin:25-jdk", "netcat-openbsd": "docker.io/library/debian:stable-slim"}


class Dockerfile(EngineCase):
    def test_its_image_is_healthy_and_has_kafkas_tools(self):
        for package, name in BASES.items():
            path = "ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
            run("podman", "import", "--change", path, HOME / f"{package}.tar", name)

        # Maven finds all that it needs in an overlay of this machine's repository.
        run("podman", "build", "--format=docker", "--pull-never", "--network=none", "--layers=false", "-t", "built",
            "-v", f"{JDK}:/opt/jdk:ro", "-v", f"{Path.home()}/.m2:/root/.m2:O", ROOT, timeout=1800)

        node = self.start("built")
        self.assertEqual(node.shell("kafka-topics.sh --create --topic orders").stdout, "Created topic orders.\n")
        self.assertEqual(node.exec("id", "-u").stdout, "10001\n")
