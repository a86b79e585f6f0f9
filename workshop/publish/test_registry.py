"""Runs the steps of packaging/publish that use a registry, with empty images, in a checkout whose path has a space."""

import json
import os
import re
import shutil
import tempfile
import unittest
from pathlib import Path

from engine import ROOT, run
from servers import HOME, PASSWORD, REGISTRY_PORT, USER, registry

HOST = f"localhost:{REGISTRY_PORT}"
VERSION = re.search(r"(?m)^appVersion: (.*)", (ROOT / "packaging/helm/barnabas/Chart.yaml").read_text())[1]


class Registry(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir=HOME)))
        self.variables = {
            "SSL_CERT_FILE": str(self.enterContext(registry(self.folder))), "no_proxy": "*", "NO_PROXY": "*",
            "REGISTRY_USER": USER, "REGISTRY_PASSWORD": PASSWORD, "IMAGE_PREFIX": f"{HOST}/team",
            "RELEASE_TAG": f"v{VERSION}"}
        self.checkout = self.folder / "a checkout"
        self.files = self.checkout / "target/publish/files"
        self.files.mkdir(parents=True)
        os.symlink(ROOT / "target/publish-tools", self.checkout / "target/publish-tools")
        run("env", "-C", ROOT, "cp", "-r", "--parents", "packaging", "workshop/needs", "pom.xml", "CHANGELOG.md",
            ".gitignore", self.checkout)
        git = ("git", "-C", self.checkout, "-c", "user.name=Test", "-c", "user.email=test@example.com")
        for command in (["init"], ["add", "."], ["commit", "-m", "release"]):
            run(*git, *command)
        self.create_images()
        self.publish("deployment")
        self.write_checksums()

    def create_images(self):
        name = run("env", "-C", self.checkout, "bash", "-c", ". packaging/version.sh; name_version; echo $name").stdout
        run("tar", "-C", self.checkout, "-cf", self.folder / "layer.tar", "pom.xml")
        for arch in "amd64", "arm64":
            run("podman", "import", "--arch", arch, self.folder / "layer.tar", "empty")
            file = self.files / f"{name.strip()}-image-{arch}.tar"
            run("podman", "save", "--format", "oci-archive", "-o", file, "empty")
            shutil.copy(file, file.with_name(file.name.replace("barnabas", "barnabas-broker")))

    def write_checksums(self):
        run("env", "-C", self.files, "bash", "-c", "rm -f SHA256SUMS; sha256sum -- * >../sums; mv ../sums SHA256SUMS")

    def publish(self, step, check=True, **variables):
        return run(self.checkout / "packaging/publish", step, check=check, **{**self.variables, **variables})

    def tags(self):
        """The digest of each REPOSITORY:TAG."""
        store = self.folder / "images/docker/registry/v2/repositories"
        return {re.sub("/_manifests/tags/(.*)/current/link", r":\1", str(link.relative_to(store))): link.read_text()
                for link in store.glob("**/tags/*/current/link")}

    def test_all_names_have_two_levels_and_latest_moves_last(self):
        self.assertIn("run 'packaging/publish images' first", self.publish("latest", check=False).stderr)
        self.assertEqual(self.tags(), {})

        self.publish("images")
        self.assertEqual(set(self.tags()), {f"team/barnabas{part}:{VERSION}" for part in ("", "-broker", "-chart")})
        self.publish("latest")

        tags = self.tags()
        self.assertEqual(len(tags), 5)
        for image in "team/barnabas", "team/barnabas-broker":
            digest = tags[f"{image}:latest"].removeprefix("sha256:")
            self.assertEqual(tags[f"{image}:{VERSION}"], f"sha256:{digest}")
            index = json.loads(next(self.folder.glob(f"images/**/blobs/sha256/*/{digest}/data")).read_text())
            self.assertEqual([each["platform"]["architecture"] for each in index["manifests"]], ["amd64", "arm64"])

    def test_a_missing_image_is_noticed_before_the_first_upload(self):
        next(self.files.glob("barnabas-broker-*-arm64.tar")).unlink()
        self.write_checksums()

        self.assertNotEqual(self.publish("images", check=False).returncode, 0)

        self.assertEqual(self.tags(), {})

    def test_names_are_checked_when_the_chart_is_built(self):
        """This step contacts no registry."""
        for prefix in "docker.io/team", "registry.example.com/project/my_team", "localhost/a--b":
            self.publish("deployment", IMAGE_PREFIX=prefix)
        for prefix in "docker.io/team/streams", "registry-1.docker.io/team/streams":
            self.assertIn("two levels", self.publish("deployment", check=False, IMAGE_PREFIX=prefix).stderr)
        for prefix in "team", "team/streams", "docker.io", "docker.io/Team", "docker.io/team/", "docker.io/team-":
            self.assertIn("REGISTRY/ACCOUNT", self.publish("deployment", check=False, IMAGE_PREFIX=prefix).stderr)

    def test_names_are_checked_before_the_first_upload(self):
        for step in "images", "latest":
            for prefix, message in (f"{HOST}/a..b", "REGISTRY/ACCOUNT"), (f"{HOST}/{'a' * 230}", "255 characters"):
                self.assertIn(message, self.publish(step, check=False, IMAGE_PREFIX=prefix).stderr)

        self.assertEqual(self.tags(), {})
