"""Uploads target/publish, and installs each kind of package as its users would."""

import json
import os
import re
import tempfile
import unittest
import zipfile
from pathlib import Path

from engine import JDK, ROOT, Container, run, until
from servers import HOME, MAVEN_PORT, PASSWORD, USER, central, registry, verify_signature

FILES = ROOT / "target/publish/files"
VERSION, PREFIX = os.environ["RELEASE_TAG"][1:], os.environ["IMAGE_PREFIX"]
HELM = ROOT / "target/publish-tools/bin/helm"
ARTIFACTS = "application", "testkit", "testkit-schemas"
EDITIONS = "barnabas", "barnabas-broker"
PROGRAM = """
void main() {
  try (var broker = barnabas.testkit.Barnabas.start();
      var cluster = barnabas.application.Cluster.at(broker.bootstrapServers());
      var producer = cluster.producer()) {
    cluster.admin().createTopic("greetings", 1).join();
    producer.send("greetings", "key", "hello").join();
    IO.println("offset " + producer.send("greetings", "key", "again").join().offset());
  }
}
"""


def one(pattern):
    (file,) = FILES.glob(pattern)
    return file


def publish(step, **options):
    return run(ROOT / "packaging/publish", step, timeout=900, **options)


class Uploads(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(dir=HOME)))
        cls.enterClassContext(central(cls.folder / "maven"))
        os.environ.update(
            SSL_CERT_FILE=str(cls.enterClassContext(registry(cls.folder))), no_proxy="*", NO_PROXY="*",
            REGISTRY_USER=USER, REGISTRY_PASSWORD=PASSWORD, MAVEN_USER=USER, MAVEN_PASSWORD=PASSWORD,
            MAVEN_API_URL=f"http://127.0.0.1:{MAVEN_PORT}/api/v1/publisher",
            REGISTRY_AUTH_FILE=str(cls.folder / "auth.json"), HELM_REGISTRY_CONFIG=str(cls.folder / "auth.json"))
        publish("images")
        publish("maven")
        publish("latest")
        run("podman", "rmi", "--all", "--force")
        run("podman", "login", "--username", USER, "--password-stdin", PREFIX.split("/")[0], stdin=PASSWORD)

    def tearDown(self):
        run("podman", "rm", "--all", "--force", "--time", 0)

    def assert_serves(self, container, command="barnabas"):
        until("the broker", lambda: container.exec(command, "topics", "list", check=False).returncode == 0)
        container.exec(command, "produce", "greetings", stdin="hello\n")
        self.assertEqual(container.exec(command, "consume", "greetings").stdout, "hello\n")
        self.assertIn(VERSION, container.exec(command, "--version").stdout)

    def in_debian(self, file, script):
        run("podman", "import", "--change", "ENV PATH=/usr/sbin:/usr/bin", HOME / "debian.tar", "debian-base")
        return Container(run("podman", "run", "--detach", "-v", f"{file}:/download:ro", "debian-base",
                             "sh", "-ec", script).stdout.strip())

    def test_the_signed_checksums_cover_all_files(self):
        verify_signature(FILES / "SHA256SUMS")
        checked = run("env", "-C", FILES, "sha256sum", "--check", "SHA256SUMS").stdout
        self.assertCountEqual(re.findall(r"(.*): OK", checked) + ["SHA256SUMS", "SHA256SUMS.asc"], os.listdir(FILES))

    def test_the_images_are_healthy_and_serve(self):
        for edition, tag in zip(EDITIONS, (VERSION, "latest"), strict=True):
            container = Container(run("podman", "run", "--detach", f"{PREFIX}/{edition}:{tag}").stdout.strip())
            container.await_health()
            self.assert_serves(container)

    def test_each_process_of_the_image_accepts_its_start_up_cache(self):
        container = Container(run("podman", "run", "--detach", f"{PREFIX}/barnabas:{VERSION}").stdout.strip())
        container.await_health()
        container.exec("barnabas", "sql", "-e", "CREATE STREAM a (n INT) WITH (kafka_topic='a', value_format='JSON',"
                       " partitions=1); CREATE STREAM b AS SELECT * FROM a;")

        def mapped():
            return set(re.findall(r"\w+\.aot", container.shell("cat /proc/[0-9]*/maps", check=False).stdout))
        until("Flink's cache", lambda: "flink.aot" in mapped(), 60)
        self.assertEqual(mapped(), {"broker.aot", "server.aot", "flink.aot"})

    def test_the_same_names_have_images_for_arm64_whose_java_runs(self):
        for edition in EDITIONS:
            image = run("podman", "pull", "--quiet", "--arch=arm64", f"{PREFIX}/{edition}:{VERSION}").stdout.strip()
            emulator = HOME / "servers/usr/bin/qemu-aarch64-static"
            settings = run("podman", "run", "-v", f"{emulator}:/qemu:ro", "--entrypoint=/qemu", image,
                           "/opt/barnabas/runtime/bin/java", "-XshowSettings:properties", "-version").stderr
            self.assertIn("os.arch = aarch64", settings)
            run("podman", "rmi", "--force", image)

    def test_the_chart_and_the_compose_files_name_the_published_image(self):
        image = f"{PREFIX}/barnabas:{VERSION}"
        manifests = run(HELM, "template", "streams", f"oci://{PREFIX}/barnabas-chart", "--version", VERSION,
                        "--kube-version", "1.34.0", "--set", "security.enabled=false").stdout
        self.assertEqual(set(re.findall(r'image: "?([^"\s]+)', manifests)), {image})
        for file in (ROOT / "packaging/compose").glob("*.yaml"):
            images = run(ROOT / "target/containers/tools/bin/docker-compose", "-f", FILES / f"compose-{file.name}",
                         "config", "--images").stdout
            self.assertEqual(set(images.split()), {image})

    def test_the_debian_package_serves(self):
        self.assert_serves(self.in_debian(one("*_amd64.deb"), "dpkg --force-unsafe-io -i /download; barnabas start"))

    def test_the_archives_serve(self):
        for edition in EDITIONS:
            script = "tar -xzf /download -C /opt --strip-components=1; cd /opt; bin/barnabas start"
            container = self.in_debian(one(f"{edition}-{VERSION}*-linux-amd64.tar.gz"), script)
            self.assert_serves(container, "/opt/bin/barnabas")

    def test_the_bills_of_materials_list_the_jars_the_jdk_and_the_system(self):
        bills = list(FILES.glob("*.cdx.json"))
        self.assertEqual(len(bills), 4)
        for bill in bills:
            urls = " ".join(each.get("purl", "") for each in json.loads(bill.read_text())["components"])
            for expected in "pkg:maven/.*/picocli@", "pkg:generic/.*jdk", "pkg:deb/debian/libc6@":
                self.assertRegex(urls, expected.replace(".*", r"\S*"), bill.name)

    def test_a_maven_project_gets_the_artifacts_with_sources_and_javadoc(self):
        project, local = self.folder / "project", self.folder / "local"
        project.mkdir()
        # There is no network, so the other libraries and Maven's plugins come from this machine's repository.
        run("cp", "--recursive", "--symbolic-link", Path.home() / ".m2/repository", local)
        run("rm", "-rf", local / "dev/barnabas")
        dependencies = "".join(
            f"<dependency><groupId>dev.barnabas</groupId><artifactId>{artifact}</artifactId>"
            f"<version>{VERSION}</version><classifier>{classifier}</classifier></dependency>"
            for artifact in ARTIFACTS for classifier in ("", "sources", "javadoc"))
        (project / "pom.xml").write_text(
            "<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId>"
            f"<version>1</version><dependencies>{dependencies}</dependencies><repositories><repository><id>uploads</id>"
            f"<url>http://127.0.0.1:{MAVEN_PORT}</url></repository></repositories></project>")
        (project / "Main.java").write_text(PROGRAM)

        run("mvn", "-B", "-q", "--strict-checksums", f"-Dmaven.repo.local={local}", "-f", project,
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies")

        jars = project / "target/dependency"
        self.assertIn("offset 1", run(JDK / "bin/java", "-cp", jars / "*", project / "Main.java").stdout)
        for artifact in ARTIFACTS:
            self.assertIn("index.html", zipfile.ZipFile(jars / f"{artifact}-{VERSION}-javadoc.jar").namelist())
            sources = zipfile.ZipFile(jars / f"{artifact}-{VERSION}-sources.jar").namelist()
            self.assertTrue(any(name.endswith(".java") for name in sources), artifact)

    def test_the_site_is_built_for_its_path_and_the_notes_link_to_the_tag(self):
        page = run("tar", "-xzOf", one("*-site.tar.gz"), "site/index.html").stdout
        self.assertIn('"/manual/assets/', page)
        notes = (FILES.parent / "notes.md").read_text()
        self.assertTrue(notes.lstrip().startswith("### Before you upgrade"), notes[:100])
        self.assertEqual(re.findall(r"\]\((?!https://)[^)]*", notes), [])

    def test_a_rejected_bundle_fails_its_step(self):
        stray = self.folder / "maven/stray.pom"
        stray.write_text("<project/>")
        self.addCleanup(stray.unlink)
        self.assertIn("stray.pom lacks groupId", publish("maven", check=False).stderr)

    def test_a_wrong_tag_prefix_or_password_is_refused(self):
        self.assertIn("another IMAGE_PREFIX", publish("images", check=False, IMAGE_PREFIX=f"{PREFIX}2").stderr)
        self.assertIn("pom.xml has the version", publish("images", check=False, RELEASE_TAG="v9.9.9").stderr)
        self.assertIn("401", publish("maven", check=False, MAVEN_PASSWORD="wrong").stderr)
        self.assertNotEqual(publish("images", check=False, REGISTRY_PASSWORD="wrong").returncode, 0)
