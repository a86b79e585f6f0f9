#!/usr/bin/env python3
"""How long SQL takes to continue a query with a large state, after its node has died with its disk.

Three nodes run with TLS, SCRAM and ACLs. The SQL servers' user has only the documented permissions. A query keeps a
random text for each key. Then the leader's broker, SQL server and Flink get SIGKILL, and the node's data is deleted.
Some keys get a second record. The time runs from the kill until a pull query shows the results of those records.

Required: a fetched checkpoint of at least the given size; every key's text and count right. The time is reported.

  usage: sql_takeover.py [MiB of state, 1024]
"""

import base64
import contextlib
import http.client
import json
import os
import random
import re
import secrets
import ssl
import subprocess
import sys
import time

from nodes import kill, spawn, start_command
from rig import HOME, folder, gone, say
from sql_queries import EARLIEST, until

TEXT_BYTES = 4096
PROBES = 100
NODES = (1, 2, 3)
LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="{user}" password="{password}";'
SERVER = """
node.id={node}
controller.quorum.voters={voters}
listeners=SECURE://127.0.0.1:{port},VOTERS://127.0.0.1:{voter_port}
listener.security.protocol.map=SECURE:SASL_SSL,VOTERS:SASL_SSL
inter.broker.listener.name=SECURE
controller.listener.names=VOTERS
log.dirs={home}/data-{node}
ssl.keystore.location={home}/barnabas-secure/nodes/node{node}.pem
ssl.truststore.location={home}/barnabas-secure/ca.pem
sasl.enabled.mechanisms=SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
sasl.mechanism.controller.protocol=SCRAM-SHA-512
listener.name.secure.scram-sha-512.sasl.jaas.config={login}
listener.name.voters.scram-sha-512.sasl.jaas.config={login}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin
initial.users.file={home}/users
sql.client.config={home}/sql.properties
sql.listener=https://127.0.0.1:{sql_port}
sql.postgres.listener=off
"""
CLIENT = """
bootstrap.servers={servers}
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location={home}/barnabas-secure/ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config={login}
"""


class Cluster:
    """Three secured nodes. Node N has the ports BASE + 10 N and the next two."""

    def __init__(self, home):
        self.home, self.base, self.processes = home, random.randrange(21000, 21950, 50), {}
        self.password = secrets.token_hex(16)

    def port(self, node):
        return self.base + 10 * node

    def start(self):
        (self.home / "users").write_text("".join(f"SCRAM-SHA-512=[name={user},password={self.password}]\n"
                                                 for user in ("admin", "sql")))
        for user in ("admin", "sql"):
            (self.home / f"{user}.properties").write_text(CLIENT.format(
                servers=",".join(f"127.0.0.1:{self.port(node)}" for node in NODES), home=self.home,
                login=LOGIN.format(user=user, password=self.password)))
        voters = ",".join(f"{node}@127.0.0.1:{self.port(node) + 1}" for node in NODES)
        for node in NODES:
            subprocess.run([HOME / "barnabas", "secure", "node", f"node{node}", "--host", "127.0.0.1"],
                           cwd=self.home, check=True, stdout=subprocess.DEVNULL)
            settings = self.home / f"{node}.properties"
            settings.write_text(SERVER.format(
                node=node, voters=voters, port=self.port(node), voter_port=self.port(node) + 1,
                sql_port=self.port(node) + 2, home=self.home, login=LOGIN.format(user="node", password=self.password)))
            self.processes[node] = spawn(start_command(settings), self.home / f"{node}.log")
        until(self.listens)

    def listens(self):
        if any(process.poll() is not None for process in self.processes.values()):
            raise RuntimeError("a node did not start")
        return self.tool("acls list", check=False).returncode == 0

    def command(self, words):
        return [HOME / "barnabas", *words.split(), "--command-config", self.home / "admin.properties"]

    def tool(self, words, check=True):
        return subprocess.run(self.command(words), check=check, stdout=subprocess.DEVNULL, stdin=subprocess.DEVNULL)

    def produce(self, keys):
        with subprocess.Popen(self.command("produce texts"), stdin=subprocess.PIPE) as tool:
            for key in keys:
                tool.stdin.write(b"%d,%s\n" % (key, base64.b64encode(os.urandom(TEXT_BYTES * 3 // 4))))
        if tool.returncode:
            raise RuntimeError("the records were not written")

    def post(self, node, path, body):
        trust = ssl.create_default_context(cafile=self.home / "barnabas-secure/ca.pem")
        login = base64.b64encode(f"admin:{self.password}".encode()).decode()
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", self.port(node) + 2, context=trust)) as connection:
            connection.request("POST", path, json.dumps(body).encode(), {"Authorization": f"Basic {login}"})
            response = connection.getresponse()
            text = response.read()
        if response.status != 200:
            raise RuntimeError(text.decode())
        return text

    def row(self, node, query):
        """None if the query has no row, or fails for now."""
        try:
            lines = self.post(node, "/query-stream", {"sql": query}).splitlines()[1:]
        except (OSError, RuntimeError) as failure:
            say(f"node {node}: {failure}")
            return None
        return json.loads(lines[0]) if lines else None

    def log(self, node):
        return (self.home / f"{node}.log").read_text(errors="replace")

    def kill(self, node):
        kill(self.processes.pop(node))


def load(cluster, keys):
    cluster.tool("acls add --user sql --role owner --topic-prefix _barnabas_sql --group-prefix _barnabas_sql"
                 " --transactional-id-prefix _barnabas_sql")
    cluster.tool("acls add --user sql --operation read --operation write --operation create --operation describe-configs"
                 " --topic texts --topic KEPT")
    cluster.tool("acls add --user sql --operation describe-configs --cluster")
    subprocess.run([*cluster.command("sql"), "-e", "SHOW STREAMS;"], check=True, stdout=subprocess.DEVNULL)
    until(lambda: all("the SQL server is running" in cluster.log(node) for node in NODES))
    leader = next(node for node in NODES if "this server runs the persistent queries" in cluster.log(node))
    asked = max(node for node in NODES if node != leader)
    cluster.post(asked, "/ksql", {"streamsProperties": EARLIEST, "ksql": """
        CREATE STREAM texts (id INT, body STRING) WITH (KAFKA_TOPIC='texts', VALUE_FORMAT='DELIMITED', PARTITIONS=3);
        CREATE TABLE kept WITH (VALUE_FORMAT='JSON') AS
          SELECT id, LEN(EARLIEST_BY_OFFSET(body)) AS letters, COUNT(*) AS n FROM texts GROUP BY id;"""})
    cluster.produce(range(keys))
    until(lambda: cluster.row(asked, "SELECT COUNT(*) FROM kept;") == [keys] or time.sleep(2))
    return leader, asked


def measure(cluster, state_mib):
    # A twentieth more, since RocksDB may compress the texts a little.
    keys = (state_mib << 20) // TEXT_BYTES * 21 // 20
    began = time.monotonic()
    leader, asked = load(cluster, keys)
    say(f"{keys:,} keys were loaded in {time.monotonic() - began:.0f} s")
    probes = [keys * at // PROBES for at in range(PROBES)]
    probed = f"SELECT SUM(n) FROM kept WHERE id IN ({', '.join(map(str, probes))});"

    began = time.monotonic()
    cluster.kill(leader)
    gone(cluster.home / f"data-{leader}")
    cluster.produce(probes)
    until(lambda: cluster.row(asked, probed) == [2 * PROBES])
    takeover_s = time.monotonic() - began

    logs = "".join(cluster.log(node) for node in cluster.processes)
    fetched_mib, fetch_ms = max((int(mib), int(ms)) for mib, ms in re.findall(r"(\d+) MiB were fetched in (\d+) ms", logs))
    totals = cluster.row(asked, "SELECT COUNT(*), SUM(n), MIN(letters) FROM kept;")
    right = totals == [keys, keys + PROBES, TEXT_BYTES]
    say(f"new results {takeover_s:.1f} s after the kill; {fetched_mib:,} MiB were fetched in {fetch_ms / 1000:.1f} s;"
        f" the table is right: {right}")
    return right and fetched_mib >= state_mib


def main():
    cluster = Cluster(folder("takeover"))
    try:
        cluster.start()
        holds = measure(cluster, int(sys.argv[1]) if len(sys.argv) > 1 else 1024)
    finally:
        for node in list(cluster.processes):
            cluster.kill(node)
            gone(cluster.home / f"data-{node}")
    say("HOLDS" if holds else f"DOES NOT HOLD; see {cluster.home}")
    if holds:
        gone(cluster.home)
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
