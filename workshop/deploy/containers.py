"""The runtime of the kubelet's stand-in: runs an image's files in namespaces, on a bridge, with published ports.

It applies no limits of memory or CPU, and no seccomp profile. It expects the namespaces that `run` creates.
"""

import functools
import itertools
import json
import os
import shlex
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
HOME = ROOT / "target/deploy"
GATEWAY = "10.77.0.1"
NUMBERS = itertools.count(2)


def run(*command, stdin="", check=True, timeout=150, env=None):
    ended = subprocess.run([str(word) for word in command], input=stdin, capture_output=True, text=True,
                           timeout=timeout, env={**os.environ, **(env or {})})
    if check and ended.returncode:
        raise AssertionError(f"{command} ended with {ended.returncode}:\n{ended.stdout}{ended.stderr}")
    return ended


def until(what, condition, seconds=90):
    end = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > end:
            raise AssertionError(f"waited {seconds} s for {what}; see {HOME}/logs")
        time.sleep(0.3)
    return result


def log_file(name):
    (HOME / "logs").mkdir(exist_ok=True)
    return open(HOME / "logs" / f"{name}.log", "a")


def barnabas(*arguments, **options):
    """Runs the command line outside of all containers."""
    return run(HOME / "barnabas/root/opt/barnabas/bin/barnabas", *arguments, **options)


def image_config(image):
    manifest = json.loads((HOME / image / "manifest.json").read_text())[0]
    assert manifest["RepoTags"] == [f"{image}:latest"]
    return json.loads((HOME / image / manifest["Config"]).read_text())["config"]


@functools.cache
def create_bridge():
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "bridge0", "type", "bridge")
    run("ip", "address", "add", f"{GATEWAY}/24", "dev", "bridge0")
    run("ip", "link", "set", "bridge0", "up")
    run("mount", "-t", "tmpfs", "tmpfs", "/run")


class Hosts:
    """A hosts file. It is overwritten in place, because containers mount it, and never truncated."""

    def __init__(self, path):
        self.path = path
        path.touch()
        self.set({})

    def set(self, addresses):
        text = "".join(f"{ip} {name}\n" for name, ip in {"localhost": "127.0.0.1", **addresses}.items())
        with open(self.path, "r+") as file:
            file.write(text.ljust(4000, "\n"))


class Host:
    """A network namespace on the bridge, with an address that no earlier one had."""

    def __init__(self):
        number = next(NUMBERS)
        self.name, self.ip = f"host{number}", f"10.77.0.{number}"
        run("ip", "netns", "add", self.name)
        run("ip", "link", "add", self.name, "master", "bridge0", "up", "type", "veth",
            "peer", "name", "eth0", "netns", self.name)
        run("ip", "-n", self.name, "-batch", "-",
            stdin=f"link set lo up\naddress add {self.ip}/24 dev eth0\nlink set eth0 up\n")

    def remove(self):
        run("ip", "link", "delete", self.name)


class Container:
    """A process with an image as its root, as the image's user. `mounts` has (source, target, read-only)."""

    def __init__(self, case, image, host, hostname, env, mounts=(), command=None, read_only=False):
        config = image_config(image)
        self.host, self.killed = host, False
        variables = {**dict(each.split("=", 1) for each in config["Env"]), "HOSTNAME": hostname, **env}
        self.env = ["/usr/bin/env", "-i", *(f"{name}={value}" for name, value in variables.items())]
        self.user = config["User"]
        folder = Path(tempfile.mkdtemp(dir=case.folder))
        root = folder / "root"
        layers = f"lowerdir={HOME / image / 'root'},upperdir={folder}/upper,workdir={folder}/work"
        steps = [["mkdir", root, folder / "upper", folder / "work"],
                 ["mount", "-t", "overlay", "overlay", "-o", layers, root],
                 ["mkdir", "-p", root / "proc", root / "dev"],
                 ["mount", "-t", "proc", "proc", root / "proc"],
                 ["ln", "-sfn", "/proc/self/fd", root / "dev/fd"],
                 ["hostname", hostname]]
        devices = [(Path("/dev", name), f"/dev/{name}", False) for name in ("null", "random", "urandom")]
        for source, target, fixed in [*devices, (case.hosts.path, "/etc/hosts", True), *mounts]:
            steps += [["mkdir", "-p", f"{root}{target}"] if source.is_dir() else ["touch", f"{root}{target}"],
                      ["mount", "-o", "bind,ro" if fixed else "bind", source, f"{root}{target}"]]
        if read_only:
            steps.append(["mount", "-o", "remount,bind,ro", root])
        steps.append(["exec", "setpriv", "--no-new-privs", "chroot", f"--userspec={self.user}:{self.user}", root,
                      *self.env, *(command or config["Entrypoint"])])
        script = "\n".join(shlex.join(map(str, step)) for step in steps)
        with log_file(f"{case.id()}-{hostname}") as log:
            self.log = Path(log.name)
            self.process = subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{host.name}", "unshare", "--uts", "--mount", "--pid", "--fork",
                 "--kill-child", "bash", "-ec", script], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        case.addCleanup(self.kill)
        until("the container's root", lambda: not self.running() or self.has_its_root())

    def has_its_root(self):
        return any(Path(f"/proc/{pid}/root/opt/barnabas/image").exists() for pid in children(self.process.pid))

    def running(self):
        return self.process.poll() is None

    def command(self, *words):
        return ["nsenter", "-t", str(children(self.process.pid)[0]), "-m", "-u", "-n", "-p", "-r", "-w",
                "-S", self.user, "-G", self.user, *self.env, *words]

    def exec(self, *words, **options):
        assert self.running(), f"the container has ended:\n{self.log.read_text()[-3000:]}"
        return run(*self.command(*words), **options)

    def signal(self, number):
        for pid in children(self.process.pid) if self.running() else []:
            os.kill(pid, number)

    def stop(self):
        self.signal(signal.SIGTERM)
        return self.process.wait(60)

    def kill(self):
        self.killed = True
        self.signal(signal.SIGKILL)
        self.process.wait(30)

    def jvms(self):
        """The command line and the peak of the resident memory, in MiB, of each JVM."""
        found, pids = [], children(self.process.pid)
        for pid in pids:
            pids += children(pid)
            words = Path(f"/proc/{pid}/cmdline").read_text().split("\0")
            if words[0].endswith("/java"):
                found.append((words, int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) >> 10))
        return found


def children(pid):
    return [int(word) for word in run("pgrep", "-P", pid, check=False).stdout.split()]


class PublishedPort:
    """Forwards the connections to an address. `target` returns where to, or None."""

    def __init__(self, case, address, target):
        self.server = socket.create_server(address)
        self.target = target
        case.addCleanup(self.server.close)
        case.addCleanup(self.server.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            try:
                client, _ = self.server.accept()
            except OSError:
                return  # The test has ended.
            threading.Thread(target=self.forward, args=(client,), daemon=True).start()

    def forward(self, client):
        with client, socket.socket() as server:
            target = self.target()
            if target and server.connect_ex(target) == 0:
                back = threading.Thread(target=self.copy, args=(server, client), daemon=True)
                back.start()
                self.copy(client, server)
                back.join()

    @staticmethod
    def copy(source, sink):
        try:
            while data := source.recv(65536):
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)
        except OSError:
            sink.close()


class ContainerCase(unittest.TestCase):
    """A test with a folder, and with separate host names inside and outside of its containers."""

    def setUp(self):
        create_bridge()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.hosts = Hosts(self.folder / "hosts")
        self.outside_hosts = Hosts(self.folder / "outside-hosts")
        run("mount", "--bind", self.outside_hosts.path, "/etc/hosts")
        self.addCleanup(run, "umount", "/etc/hosts")

    def volume(self, name):
        """A folder for the image's user, which outlives containers."""
        folder = self.folder / "volumes" / name
        folder.mkdir(parents=True, exist_ok=True)
        os.chown(folder, 10001, 10001)
        return folder
