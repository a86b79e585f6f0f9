"""Compiles each earlier release's JUnit example and API tests against that release, and runs them on today's jars.

Those are the published jars, which lack some classes of their modules.
"""

import re
import shutil
import unittest
import zipfile

from releases import HERE, JAVA, JDK, PORTS, ROOT, built, run
from rig import HOME, folder, gone, say

# These test the build, use classes and data that are not public, or ask a name server.
LEFT_OUT = {"package-info", "EarlierJavaTest", "MisledTest", "WaitingRecordsTest", "StorageTest", "LiveSettingsTest",
            "CountedStorageTest"}
# Expectations that have changed on purpose, and are replaced before the compilation: messages that 0.3 has
# reworded, and the registry's error_code (CHANGELOG.md).
CHANGED = {
    'Message("there is no setting ack")': 'MessageMatching("(there is no setting|unknown setting:) ack")',
    """Containing("isolation.level: 'committed' is none of")""":
        """Matching(".*isolation.level: 'committed' is (none|not one) of.*")""",
    "no test runs, so there is no broker": "the broker is available only while tests are running",
    '"1 to 7 nodes': '"a cluster must have 1 to 7 nodes',
    ".code()).isEqualTo(409)": ".code()).isEqualTo(40901)",
    # A race in ClockTest: a consumer whose group has expired may read from the start again.
    'assertThat(values(consumer, 1)).containsExactly("after")':
        'var next = values(consumer, 1); '
        'assertThat(next.contains("after") ? next : values(consumer, 1)).endsWith("after")',
}


def published(module, name):
    version = re.search(r"<version>(.*?)<", (HOME / "pom.xml").read_text())[1]
    jar = HOME / module / "target" / (f"artifact/{name}.jar" if name == "application" else f"{name}-{version}.jar")
    if jar.exists():
        with zipfile.ZipFile(jar) as content:
            if any(each.startswith(("barnabas/wire/", "barnabas/shaded/")) for each in content.namelist()):
                return jar
    raise AssertionError(f"{jar} is not the published jar: run ./barnabas install in {HOME}")


def adapted(source, copy):
    text = source.read_text()
    for before, now in CHANGED.items():
        text = text.replace(before, now)
    if source.parent.name == "application":
        text = text.replace("import barnabas.testkit.Barnabas;", "import barnabas.host.Barnabas;")
    copy.parent.mkdir(parents=True, exist_ok=True)
    copy.write_text(text)
    return copy


def class_path(*entries):
    return ":".join(map(str, [*entries, (ROOT / "target/upgrade.classpath").read_text()]))


class Programs:
    @classmethod
    def setUpClass(cls):
        home = built(cls.version)
        cls.sdk = home / "sdk" if (home / "sdk").exists() else home
        cls.scratch = folder("programs")
        cls.addClassCleanup(gone, cls.scratch)
        cls.old_jars = home / "tools/target/dist/*"
        sources = [adapted(file, cls.scratch / file.relative_to(home))
                   for tree in (*cls.sdk.glob("*/src/test/java/barnabas/application"),
                                *cls.sdk.glob("testkit*/src/test/java"),
                                home / "services/schemas/testkit/src/test/java", home / "examples/junit/src")
                   for file in tree.rglob("*.java") if file.stem not in LEFT_OUT]
        # A release's build leaves its testkit out, so the compiler reads the sources. It writes no class of those.
        run(JDK / "bin/javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-implicit:none", "-parameters",
            "-sourcepath", cls.sdk / "testkit/src/main/java", "-cp", class_path(cls.old_jars),
            "-d", cls.scratch, HERE / "Server.java", HERE / "Barnabas.java", *sources)

    def junit(self, classes, *jars):
        report = run(*JAVA, f"-Dbroker.launcher={HOME}/barnabas", f"-Dbroker.port={next(PORTS)}",
                     "-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp", class_path(self.scratch, *jars),
                     "org.junit.platform.console.ConsoleLauncher", "execute", "--fail-if-no-tests", "--details=summary",
                     f"--scan-classpath={self.scratch}", f"--include-classname={classes}", cwd=self.scratch)
        say(re.search(r"\d+ tests successful", report)[0])

    def test_programs_of_the_client_run_on_todays_jar(self):
        self.junit(r"barnabas\.application\.\w+Test", published("sdk/application", "application"))

    def test_the_old_client_works_with_todays_broker(self):
        self.junit(r"barnabas\.application\.\w+Test", self.old_jars)

    def test_programs_of_the_testkit_run_on_todays_jar(self):
        self.junit(r"(barnabas\.testkit|com\.example\.orders)\.\w+Test", published("sdk/testkit", "testkit"))


class Release01(Programs, unittest.TestCase):
    version = "0.1"


class Release02(Programs, unittest.TestCase):
    version = "0.2"


class Release03(Programs, unittest.TestCase):
    version = "0.3"

    def test_programs_of_the_testkit_with_schemas_run_on_todays_jars(self):
        self.junit(r"barnabas\.testkit\.schemas\.\w+Test", published("sdk/testkit", "testkit"),
                   published("services/schemas/testkit", "testkit-schemas"), *self.old_jars.parent.glob("jackson-*"))


class Release04(Release03):
    version = "0.4"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        # RouteSurfaceTest reads the release's routes from the working folder.
        surface = "src/test/resources/surface"
        shutil.copytree(built(cls.version) / "services/schemas/testkit" / surface, cls.scratch / surface)


class Release05(Release04):
    version = "0.5"
