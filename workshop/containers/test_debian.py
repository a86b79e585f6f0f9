"""Installs the Debian package in a container. Podman stands in for systemd, with the unit's main restrictions."""

import json
import re

from engine import HOME, ROOT, Container, EngineCase, run, until

UNIT = dict(re.findall(r"(?m)^(\w+)=(.*)", (ROOT / "packaging/debian/barnabas.service").read_text()))


def system_calls(name):
    if not name.startswith("@"):
        return [name]
    members = re.findall(r"(?m)^ +([@\w-]+)$", run("systemd-analyze", "syscall-filter", name).stdout)
    return [call for each in members for call in system_calls(each)]


class Debian(EngineCase):
    def install(self):
        run("podman", "import", "--change", "ENV PATH=/usr/sbin:/usr/bin", HOME / "netcat-openbsd.tar", "debian-base")
        run("podman", "run", "--name=setup", "-v", f"{HOME}/barnabas.deb:/barnabas.deb:ro", "debian-base", "sh", "-ec",
            "dpkg --force-unsafe-io -i /barnabas.deb; cd /var/lib;"
            "install -d -o {User} -g {Group} -m {StateDirectoryMode} {StateDirectory}".format(**UNIT))
        run("podman", "commit", "setup", "debian-installed")

    def start_service(self):
        (HOME / "seccomp.json").write_text(json.dumps({"defaultAction": "SCMP_ACT_ERRNO", "syscalls": [
            {"names": system_calls(UNIT["SystemCallFilter"]), "action": "SCMP_ACT_ALLOW"}]}))
        run("podman", "run", "--detach", "--name=service", "--read-only", "--cap-drop=all",
            "--security-opt=no-new-privileges", f"--security-opt=seccomp={HOME}/seccomp.json",
            *"--user={User}:{Group} --umask={UMask} --workdir={WorkingDirectory}".format(**UNIT).split(),
            *(f"--volume=/var/lib/{name}" for name in UNIT["StateDirectory"].split()),
            "debian-installed", *UNIT["ExecStart"].split())
        service = Container("service")
        until("the broker", lambda: service.exec("barnabas", "topics", "list", check=False).returncode == 0)
        return service

    def test_only_the_group_reads_the_tables_and_a_purge_keeps_them(self):
        self.install()
        service = self.start_service()

        service.exec("barnabas", "produce", "prices", "-K", ":", stdin="a:1\nb:2\na:3\n")
        service.exec("barnabas", "tables", "create", "prices", "--mode", "upsert", "--interval", "1s")
        service.await_rows("prices", 2)
        run("podman", "stop", "service")

        def as_user(user, command, **options):
            return run("podman", "run", "--volumes-from=service", f"--user={user}", "debian-installed",
                       *command.split(), **options)
        read = "grep -rl PAR1 /var/lib/barnabas-tables"
        self.assertIn("Keeping the Iceberg tables", as_user("root", "dpkg --purge barnabas").stdout)
        self.assertIn(".parquet", as_user("nobody:barnabas", read).stdout)
        self.assertIn("Permission denied", as_user("nobody", read, check=False).stderr)
