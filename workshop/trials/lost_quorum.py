#!/usr/bin/env python3
"""Shows that a cluster of real processes is recovered after it has lost most of its voters. Takes about a minute.

    lost_quorum.py [voter | broker | earlier LAUNCHER]

voter    Static voters. The survivor was behind, and the old majority returns with its disks.
broker   Bootstrap servers, TLS, SCRAM, ACLs and two log directories. The only voter is lost, and two brokers survive.
earlier  Another release writes the data, and runs the cluster again after this one has recovered it.

Without arguments it runs the first two.
"""

import re
import shutil
import socket
import subprocess
import sys
import time

from nodes import kill, spawn, start_command
from rig import HOME, folder, gone, say

TODAY = str(HOME / "barnabas")
JAAS = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="{0}" password="{0}-secret";'


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def eventually(what, condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, f"never: {what}"
        time.sleep(0.3)


class Cluster:
    """Up to six nodes on loopback, and the command line."""

    def __init__(self, name, disks=1):
        self.root = folder(name)
        self.disks = disks
        ports = free_ports(12)
        self.port = dict(zip(range(1, 7), ports))
        self.controller_port = dict(zip(range(1, 7), ports[6:]))
        self.processes = {}
        self.common = {}
        self.client = []

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        self.kill(*self.processes)
        if failure:
            say(f"the nodes' files and logs are in {self.root}")
        else:
            gone(self.root)

    def directories(self, node):
        return [self.root / f"node-{node}-disk-{disk}" for disk in range(self.disks)]

    def voters(self, *nodes):
        return ",".join(f"{node}@127.0.0.1:{self.controller_port[node]}" for node in nodes)

    def configure(self, node, controller, quorum):
        listeners = f"BROKERS://127.0.0.1:{self.port[node]}"
        settings = {"node.id": node, "process.roles": "broker,controller" if controller else "broker",
                    "listeners": listeners + (f",VOTERS://127.0.0.1:{self.controller_port[node]}" if controller else ""),
                    "listener.security.protocol.map": "BROKERS:PLAINTEXT,VOTERS:PLAINTEXT",
                    "inter.broker.listener.name": "BROKERS", "controller.listener.names": "VOTERS",
                    "log.dirs": ",".join(map(str, self.directories(node))), "offsets.topic.num.partitions": 2,
                    **self.common, **quorum}
        (self.root / f"{node}.properties").write_text("".join(f"{key}={value}\n" for key, value in settings.items()))

    def launch(self, *nodes, launcher=TODAY):
        for node in nodes:
            log = self.root / f"{node}.log"
            log.unlink(missing_ok=True)
            self.processes[node] = spawn(start_command(f"{node}.properties", launcher=launcher), log, cwd=self.root)

    def start(self, *nodes, launcher=TODAY):
        self.launch(*nodes, launcher=launcher)
        for node in nodes:
            eventually(f"node {node} serves", lambda: self.serves(node))

    def serves(self, node):
        assert self.processes[node].poll() is None, self.log(node)
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port[node])) == 0

    def log(self, node):
        return (self.root / f"{node}.log").read_text()

    def kill(self, *nodes):
        kill(*[self.processes.pop(node) for node in nodes])

    def run(self, *arguments, text="", code=0):
        done = subprocess.run([TODAY, *map(str, arguments)], input=text, capture_output=True, text=True, cwd=self.root,
                              timeout=90)
        assert code is None or done.returncode == code, f"{arguments}: exit {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout + (done.stderr if done.returncode else "")

    def ask(self, command, **options):
        servers = ",".join(f"127.0.0.1:{self.port[node]}" for node in self.processes)
        return self.run(*command.split(), "-b", servers, *self.client, **options)

    def await_health(self, voters):
        def healthy():
            status = self.ask("cluster", code=None)
            voting = re.findall(r"(?m)^(\d) +\S+ +up +(?:leader|voter)", status)
            return list(map(int, voting)) == voters and re.search(r"OFFLINE\n\d+ +0 +0 +0 +0\n", status)
        eventually(f"the voters are {voters}, and all replicas are in sync", healthy)

    def files(self, node):
        return {path: path.read_bytes() for path in self.directories(node)[0].glob("metadata*/*")}


def lines(word, count):
    return "".join(f"{word}-{number}\n" for number in range(count))


def three_voters(cluster, launcher):
    for node in (1, 2, 3):
        cluster.configure(node, True, {"controller.quorum.voters": cluster.voters(1, 2, 3)})
    cluster.start(1, 2, 3, launcher=launcher)
    cluster.ask("topics create flights --partitions 3 --replication-factor 3")
    cluster.ask("produce flights", text=lines("early", 1000))
    assert len(cluster.ask("consume flights --group readers").splitlines()) == 1000
    cluster.await_health([1, 2, 3])


def voter():
    with Cluster("lost-voters") as cluster:
        three_voters(cluster, TODAY)
        first, second, third = (cluster.directories(node)[0] for node in (1, 2, 3))
        assert "stop that node first" in cluster.run("cluster", "recover", third, "--execute", code=1)
        cluster.kill(3)
        cluster.ask("produce flights", text=lines("lost", 100))
        cluster.ask("topics create late --partitions 1 --replication-factor 2")
        cluster.ask("produce late", text=lines("late", 100))
        cluster.kill(1, 2)

        before = cluster.files(3)
        say(cluster.run("cluster", "recover", third))
        assert cluster.files(3) == before
        cluster.run("cluster", "recover", third, "--execute")
        assert "nothing to recover" in cluster.run("cluster", "recover", third, "--execute")
        cluster.start(3)
        say(cluster.ask("cluster", code=None))

        cluster.launch(1, 2)
        for node in (1, 2):
            assert cluster.processes[node].wait(30) != 0 and "cluster rejoin" in cluster.log(node), cluster.log(node)
        say(cluster.log(1).splitlines()[-1])
        cluster.kill(1, 2)
        say(cluster.run("cluster", "rejoin", first, "--execute"))
        gone(second)
        cluster.start(1, 2)
        cluster.await_health([1, 2, 3])

        cluster.kill(3)
        cluster.ask("produce flights", text=lines("new", 100))
        assert sorted(cluster.ask("consume flights").split()) == sorted((lines("early", 1000) + lines("new", 100)).split())
        assert sorted(cluster.ask("consume flights --group readers").split()) == sorted(lines("new", 100).split())
        assert "late-99" in dump_set_aside(cluster, first)


def dump_set_aside(cluster, directory):
    """Reads the only log that was set aside, as the manual describes it."""
    [aside] = [path for path in directory.glob("*.set-aside") if not path.name.startswith("metadata")]
    copy = cluster.root / "copy"
    log = aside.name.removesuffix(".set-aside")
    shutil.copytree(aside, copy / log)
    shutil.copy(directory / "barnabas.identity", copy)
    return cluster.run("log", "dump", "--records", copy, "--", log)


def secure(cluster):
    cluster.run("secure", "--no-start", "--host", "127.0.0.1")
    keys = cluster.root / "barnabas-secure"
    (cluster.root / "users").write_text("".join(f"SCRAM-SHA-512=[name={user},password={user}-secret]\n" for user in ("admin", "ann")))
    cluster.common = {"listener.security.protocol.map": "BROKERS:SASL_SSL,VOTERS:SASL_SSL",
                      "ssl.keystore.location": keys / "nodes/broker.pem", "ssl.truststore.location": keys / "ca.pem",
                      "sasl.enabled.mechanisms": "SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
                      "sasl.mechanism.controller.protocol": "SCRAM-SHA-512",
                      "listener.name.brokers.scram-sha-512.sasl.jaas.config": JAAS.format("node"),
                      "listener.name.voters.scram-sha-512.sasl.jaas.config": JAAS.format("node"),
                      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                      "super.users": "User:admin", "initial.users.file": cluster.root / "users"}
    for user in ("admin", "ann"):
        (cluster.root / user).write_text(f"security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location={keys}/ca.pem\n"
                                         f"sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config={JAAS.format(user)}\n")
    cluster.client = ["--command-config", "admin"]


def broker():
    with Cluster("lost-controllers", disks=2) as cluster:
        secure(cluster)

        def finding(first, *nodes):
            return {"controller.quorum.bootstrap.servers": re.sub(r"\d@", "", cluster.voters(*nodes)), **first}
        cluster.configure(1, True, finding({"initial.controllers": "standalone"}, 1))
        for node in (4, 5):
            cluster.configure(node, False, finding({}, 1))
        cluster.start(1, 4, 5)
        cluster.await_health([1])
        cluster.ask("topics create flights --partitions 4 --replication-factor 3")
        cluster.ask("produce flights", text=lines("early", 1000))
        cluster.kill(5)
        cluster.ask("acls add --user ann --role consumer --topic flights --group readers")
        cluster.kill(1, 4)

        reports = {node: cluster.run("cluster", "recover", *cluster.directories(node), "--survivors", "4,5") for node in (4, 5)}
        ends = {node: tuple(map(int, re.search(r"term (\d+), entry (\d+)", report).groups())) for node, report in reports.items()}
        assert ends[4] > ends[5], ends
        cluster.run("cluster", "recover", *cluster.directories(4), "--survivors", "4,5", "--execute")
        cluster.run("cluster", "rejoin", cluster.directories(5)[0], "--execute")
        for node in (4, 5, 6):
            cluster.configure(node, True, finding({"initial.controllers": "none"}, 4, 5, 6))
        cluster.start(5, 4, 6)
        cluster.ask("cluster add-voter 5")
        cluster.ask("cluster add-voter 6")
        cluster.ask("cluster replace 1 6 --execute")
        cluster.await_health([4, 5, 6])

        cluster.kill(4)
        cluster.client = ["--command-config", "ann"]
        assert sorted(cluster.ask("consume flights --group readers").split()) == sorted(lines("early", 1000).split())
        cluster.ask("produce flights", text="refused\n", code=1)


def earlier(launcher):
    with Cluster("lost-earlier") as cluster:
        three_voters(cluster, launcher)
        cluster.kill(1, 2, 3)
        first, second, third = (cluster.directories(node)[0] for node in (1, 2, 3))

        cluster.run("cluster", "recover", third, "--execute")
        cluster.run("cluster", "rejoin", first, "--execute")
        gone(second)
        cluster.start(3, 1)
        cluster.start(2, launcher=launcher)
        cluster.await_health([1, 2, 3])

        cluster.kill(1, 2, 3)
        cluster.start(1, 2, 3, launcher=launcher)
        cluster.await_health([1, 2, 3])
        cluster.ask("produce flights", text=lines("new", 100))
        assert sorted(cluster.ask("consume flights --group readers").split()) == sorted(lines("new", 100).split())


if __name__ == "__main__":
    scenarios = {"voter": voter, "broker": broker, "earlier": earlier}
    subprocess.run([TODAY, "--version"], check=True)
    for name in sys.argv[1:2] or ["voter", "broker"]:
        began = time.monotonic()
        try:
            scenarios[name](*sys.argv[2:])
        except AssertionError:
            say(f"DOES NOT HOLD: {name}")
            raise
        say(f"HOLDS: {name}, in {time.monotonic() - began:.0f} s")
