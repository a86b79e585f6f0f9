"""Runs the part of packaging/package that reads paths from another program's output."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

from engine import JDK, ROOT, run

FUNCTION = re.search(r"(?ms)^find_libraries\(\) \{$.*?^\}$", (ROOT / "packaging/package").read_text())[0]


class SystemLibraries(unittest.TestCase):
    def find(self, folder):
        tree = Path(self.enterContext(tempfile.TemporaryDirectory())) / folder
        for part in "runtime/lib", "lib/native":
            (tree / part).mkdir(parents=True)
        # Each of these needs the one before it, from its own folder.
        for name in "server/libjvm.so", "libjava.so", "libnet.so", "libnio.so":
            shutil.copy(JDK / "lib" / name, tree / "runtime/lib")
        script = f'say() {{ echo "$*"; }}\n{FUNCTION}\nfind_libraries'
        ended = run("bash", "-euo", "pipefail", "-c", script, tree=str(tree), foreign="")
        return ended.stdout, ended.stderr

    def test_a_path_with_spaces_gives_the_same_packages_and_no_error(self):
        packages, _ = self.find("plain")

        self.assertIn("libc6", packages)
        self.assertEqual(self.find("my projects (old)/tree"), (packages, ""))
