"""Installs the Debian package in a container. Podman stands in for systemd, with the unit's main restrictions."""

import json
import re

from engine import HOME, ROOT, Container, EngineCase, run, until

UNIT, COPIER = (dict(re.findall(r"(?m)^(\w+)=(.*)", (ROOT / f"packaging/debian/{name}.service").read_text()))
                for name in ("barnabas", "barnabas-standby"))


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

    def test_only_the_group_reads_the_tables_and_a_purge_keeps_all_data(self):
        self.install()
        service = self.start_service()

        service.exec("barnabas", "produce", "prices", "-K", ":", stdin="a:1\nb:2\na:3\n")
        service.exec("barnabas", "tables", "create", "prices", "--mode", "upsert", "--interval", "1s")
        service.await_rows("prices", 2)
        run("podman", "stop", "service")

        def as_user(user, command, **options):
            return run("podman", "run", "--volumes-from=service", f"--user={user}", "debian-installed",
                       *command.split(), **options)
        # The broker's claim to the folder is no file of a table, and only the broker reads it.
        read = "grep -rl --exclude-dir=barnabas-owner PAR1 /var/lib/barnabas-tables"
        self.assertIn("Keeping the Iceberg tables", as_user("root", "dpkg --purge barnabas").stdout)
        self.assertIn("barnabas.identity", as_user("root", "ls /var/lib/barnabas").stdout)
        self.assertIn(".parquet", as_user("nobody:barnabas", read).stdout)
        self.assertIn("Permission denied", as_user("nobody", read, check=False).stderr)

    def test_the_copier_is_off_copies_over_tls_and_stays_stopped_when_it_is_replaced(self):
        self.install()
        service = self.start_service()
        enabled = service.shell("ls /etc/systemd/system/multi-user.target.wants").stdout
        run("podman", "exec", "--detach", "service", *"barnabas secure --dir east --host localhost --port 9093".split())
        east = ("-b", "localhost:9093", "--command-config", "east/admin.properties")
        until("the primary", lambda: service.exec("barnabas", "topics", "list", *east, check=False).returncode == 0)
        service.exec("barnabas", "produce", "orders", *east, stdin="one\n")
        # The shell expands the unit's variables as systemd does, if their values have no quotes.
        unit = f". {COPIER['EnvironmentFile']}; %s; exec " + re.sub(r"\$\{\w+\}", r'"\g<0>"', COPIER["ExecStart"])
        settings = "PRIMARY=localhost:9093 OPTIONS='--from-config east/admin.properties'"

        unset = service.shell(unit % ":", check=False)
        service.shell(f"(status=0; ({unit % settings}) || status=$?; echo $status >/tmp/status) &>/tmp/copier.log &")
        until("the copy", lambda: service.exec("barnabas", "consume", "orders", check=False).stdout == "one\n")
        service.shell(unit % settings + " --once")
        until("the copier's end", lambda: service.shell("test -s /tmp/status", check=False).returncode == 0)

        self.assertEqual([name for name in enabled.split() if "barnabas" in name], ["barnabas.service"])
        self.assertEqual(f"{unset.returncode} {service.shell('cat /tmp/status').stdout.strip()}",
                         COPIER["RestartPreventExitStatus"])
