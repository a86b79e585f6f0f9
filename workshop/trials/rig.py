"""Starts and stops a real broker for the trials, and reads its process's counters from Linux.

The broker is what ./barnabas of this repository runs, or that of the folder named by BARNABAS_HOME. Where APACHE_JARS names
a folder with the jars of Apache Kafka, it is that one, for trials that compare.
"""

import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import time

from kafka import Connection
from nodes import HOME as HOME
from nodes import spawn, start_command

TICKS = os.sysconf("SC_CLK_TCK")
APACHE_JARS = os.environ.get("APACHE_JARS")


def say(words):
    print(words, flush=True)


def folder(name):
    """A new folder under TRIALS_DIR (the system's temporary folder if not set)."""
    return pathlib.Path(tempfile.mkdtemp(prefix=f"barnabas-{name}-", dir=os.environ.get("TRIALS_DIR")))


def gone(path):
    shutil.rmtree(path, ignore_errors=True)


def percentile(sorted_values, share):
    return sorted_values[min(len(sorted_values) - 1, int(len(sorted_values) * share))]


COUNTED = "-XX:NativeMemoryTracking=summary"
# The trials' memory budgets are for the sizes of a machine with 1 GiB. KAFKA_HEAP_OPTS replaces them.
SMALL_MACHINE = "-Xmx128m -XX:MaxNewSize=20m -XX:MaxDirectMemorySize=512m"


def apache(settings, port, jars, heap):
    """The command that runs Apache Kafka with its data formatted, as a single node unless the settings name voters."""
    data = pathlib.Path(settings["log.dirs"])
    if "controller.quorum.voters" not in settings:
        settings.update({"process.roles": "broker,controller", "node.id": "1", "controller.listener.names": "CONTROLLER",
                         "listeners": f"{settings['listeners']},CONTROLLER://127.0.0.1:{port + 1}",
                         "controller.quorum.voters": f"1@127.0.0.1:{port + 1}"})
    settings.update({"offsets.topic.replication.factor": "1",
                     "transaction.state.log.replication.factor": "1", "transaction.state.log.min.isr": "1",
                     "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                     "advertised.listeners": f"PLAINTEXT://127.0.0.1:{port}"})
    properties = pathlib.Path(f"{data}.properties")
    properties.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
    java = subprocess.run([str(HOME / "barnabas"), "jdk"], capture_output=True, text=True, check=True).stdout.strip() + "/bin/java"
    classes = ["-cp", f"{jars}/*"]
    if not (data / "meta.properties").exists():
        subprocess.run([java, *classes, "kafka.tools.StorageTool", "format", "-t", "rNLusdCaRleBHwG95vwUGA",
                        "-c", str(properties)], check=True, capture_output=True)
    return [java, "-Xms1G", f"-Xmx{heap}", *COUNTED.split(), *classes, "kafka.Kafka", str(properties)]


class Sampler(threading.Thread):
    """Samples a process's resident memory four times a second, and keeps the maximum."""

    def __init__(self, broker):
        super().__init__(daemon=True)
        self.broker, self.most_mib, self.running = broker, 0.0, True
        self.start()

    def run(self):
        while self.running:
            try:
                self.most_mib = max(self.most_mib, self.broker.rss_mib())
            except (OSError, RuntimeError):
                return
            time.sleep(0.25)

    def end(self):
        self.running = False
        self.join()
        return self.most_mib


class Broker:
    """One broker process; a folder for its data, a port and overrides outlive its restarts."""

    def __init__(self, data, output=None, options="", files_max=None, apache_jars=APACHE_JARS, apache_heap="1G", **overrides):
        self.options, self.files_max, self.apache_jars = options, files_max, apache_jars
        self.data, self.apache_heap = data, apache_heap
        self.port = random.randint(20000, 30000)
        self.overrides = overrides
        self.output = output or pathlib.Path(f"{data}.out")
        self.process = None
        self.environment = {}

    def start(self, wait_s=120, topics=None):
        """Starts it; returns the seconds until it answered Metadata for the topics (None: all), and notes its counters then."""
        settings = {"listeners": f"PLAINTEXT://127.0.0.1:{self.port}", "log.dirs": str(self.data)}
        settings.update({key.replace("_", "."): value for key, value in self.overrides.items()})
        command = apache(settings, self.port, self.apache_jars, self.apache_heap) if self.apache_jars \
            else start_command(overrides=settings)
        if self.files_max:
            command = ["prlimit", f"--nofile={self.files_max}"] + command
        environment = dict(os.environ, BARNABAS_OPTS=f"{os.environ.get('BARNABAS_OPTS', '')} {self.options}")
        environment.update(self.environment)
        environment.setdefault("KAFKA_HEAP_OPTS", SMALL_MACHINE)
        began = time.monotonic()
        self.process = spawn(command, self.output, env=environment)
        while True:
            try:
                connection = Connection(self.port, wait_s)
                break
            except OSError:
                if self.process.poll() is not None:
                    raise RuntimeError(f"the broker did not start: {self.output.read_text()[-2000:]}")
                if time.monotonic() - began > wait_s:
                    raise RuntimeError("the broker does not listen")
                time.sleep(0.005)
        connection.metadata(topics)
        took = time.monotonic() - began
        self.io_at_serving, self.cpu_at_serving = self.io(), self.cpu_s()
        connection.close()
        return took

    @property
    def pid(self):
        return self.process.pid

    def kill(self):
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()

    def stop(self, wait_s=120):
        """SIGTERM; the seconds it took."""
        began = time.monotonic()
        self.process.send_signal(signal.SIGTERM)
        self.process.wait(wait_s)
        return time.monotonic() - began

    def end(self):
        if self.process is not None and self.process.poll() is None:
            self.kill()

    def discard(self):
        """Kills the broker, and deletes its data and, unless KEEP is set, its output."""
        self.end()
        gone(self.data)
        if "KEEP" not in os.environ:
            self.output.unlink(missing_ok=True)

    def is_alive(self):
        return self.process.poll() is None

    def connect(self, timeout_s=60):
        return Connection(self.port, timeout_s)

    def io(self):
        lines = pathlib.Path(f"/proc/{self.pid}/io").read_text().split("\n")
        return {name: int(value) for name, value in (line.split(": ") for line in lines if line)}

    def cpu_s(self):
        fields = pathlib.Path(f"/proc/{self.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / TICKS

    def rss_mib(self):
        for line in pathlib.Path(f"/proc/{self.pid}/status").read_text().split("\n"):
            if line.startswith("VmRSS"):
                return int(line.split()[1]) / 1024
        raise RuntimeError("no VmRSS")

    def files(self):
        return len(os.listdir(f"/proc/{self.pid}/fd"))

    def threads(self):
        return len(os.listdir(f"/proc/{self.pid}/task"))

    def log(self):
        return self.output.read_text(errors="replace")

    def memory_mib(self, collected=False):
        """(heap used, direct memory) by the JVM's own count, for a broker started with COUNTED among its options."""
        jcmd = pathlib.Path(os.readlink(f"/proc/{self.pid}/exe")).parent / "jcmd"
        ask = lambda *what: subprocess.run([jcmd, str(self.pid), *what], capture_output=True, text=True, check=True).stdout
        if collected:
            # Unlike GC.run, it forces a full collection with G1 too.
            ask("GC.class_histogram")
        heap = sum(int(used) for used in re.findall(r"^ ?(?:DefNew|Tenured|garbage-first heap) .*?used (\d+)K", ask("GC.heap_info"), re.M))
        other = re.search(r"Other \(reserved=\d+KB, committed=(\d+)KB", ask("VM.native_memory", "summary"))
        return heap / 1024, int(other[1]) / 1024 if other else 0

    def sizes(self):
        return f"RSS {self.rss_mib():.0f} MiB, {self.files()} open files, {self.threads()} threads"
