#!/usr/bin/python3
"""Shows that a cluster balances itself: three nodes with TLS, SCRAM and ACLs, of which one leads all hot partitions.

    balance.py [setting | command] [replicas, 3] [balance.interval.ms, the default]

setting  Sets balance.enable. It has five minutes.
command  Runs `cluster balance --execute`.

An idempotent producer writes to 12 partitions at different rates. The bytes that each broker acknowledges must come
within 20% of the mean and stay there for 20 s, no send may fail, and no partition may change its leader twice.
With one replica, the partitions must be copied. Needs python3-confluent-kafka.
"""

import collections
import sys
import threading
import time

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

from lost_quorum import Cluster, secure
from rig import say

NODES = (1, 2, 3)
# Records of 1,000 bytes in each tenth of a second, by partition.
RATES = (30, 25, 20, 20, 15, 15, 10, 10, 10, 5, 5, 5)
STEP_S, HELD_STEPS, LIMIT_S = 5, 4, 300


class Load(threading.Thread):
    """Writes to the topic `hot`, and counts the acknowledged records of each partition."""

    def __init__(self, settings):
        super().__init__(daemon=True)
        self.producer = Producer({**settings, "enable.idempotence": True, "message.timeout.ms": 30_000})
        self.acknowledged, self.failures, self.slowest_s, self.running = [0] * len(RATES), [], 0, True
        self.start()

    def run(self):
        due = time.monotonic()
        while self.running:
            for partition, count in enumerate(RATES):
                for _ in range(count):
                    self.producer.produce("hot", b"x" * 1000, partition=partition, on_delivery=self.delivered)
            self.producer.poll(0)
            due += 0.1
            time.sleep(max(0, due - time.monotonic()))
        if self.producer.flush(40):
            self.failures.append("not delivered at the end")

    def delivered(self, error, message):
        if error:
            self.failures.append(error)
        else:
            self.acknowledged[message.partition()] += 1
            self.slowest_s = max(self.slowest_s, message.latency() or 0)

    def end(self):
        self.running = False
        self.join()


def leaders(admin):
    partitions = admin.list_topics("hot", timeout=10).topics["hot"].partitions
    return [partitions[index].leader for index in range(len(RATES))]


def observe(admin, load, began, history):
    """One step; whether the brokers' traffic was within 20% of even, under the same leaders."""
    before, led = list(load.acknowledged), leaders(admin)
    time.sleep(STEP_S)
    after, now = list(load.acknowledged), leaders(admin)
    history += [led, now]
    traffic = collections.Counter()
    for leader, first, last in zip(now, before, after):
        traffic[leader] += (last - first) / STEP_S
    mean = max(1, sum(traffic.values())) / len(NODES)
    off = max(abs(traffic[node] - mean) for node in NODES) / mean
    say(f"{time.monotonic() - began:3.0f} s: {[round(traffic[node]) for node in NODES]} kB/s, {off:.0%} from even")
    return led == now and off <= 0.2


def main():
    mode = sys.argv[1] if len(sys.argv) > 1 else "setting"
    replicas = int(sys.argv[2]) if len(sys.argv) > 2 else 3
    with Cluster("balance") as cluster:
        secure(cluster)
        if len(sys.argv) > 3:
            cluster.common["balance.interval.ms"] = sys.argv[3]
        for node in NODES:
            cluster.configure(node, True, {"controller.quorum.voters": cluster.voters(*NODES)})
        cluster.start(*NODES)
        cluster.await_health(list(NODES))
        settings = {"bootstrap.servers": f"127.0.0.1:{cluster.port[1]}", "security.protocol": "SASL_SSL", "log_level": 0,
                    "ssl.ca.location": str(cluster.root / "barnabas-secure/ca.pem"), "sasl.mechanism": "SCRAM-SHA-512",
                    "sasl.username": "admin", "sasl.password": "admin-secret"}
        admin = AdminClient(settings)
        topic = NewTopic("hot", len(RATES), replica_assignment=[list(NODES[:replicas])] * len(RATES))
        admin.create_topics([topic])["hot"].result()
        load = Load(settings)
        began, history, held = time.monotonic(), [], 0
        observe(admin, load, began, [])
        history.append(leaders(admin))
        assert set(history[0]) == {1}, history
        if mode == "command":
            say(cluster.ask("cluster balance --seconds 3"))
            assert leaders(admin) == history[0], "a dry run has changed leaders"
            say(cluster.ask("cluster balance --seconds 3 --execute --json"))
        else:
            cluster.ask("configs set --all-brokers balance.enable=true")
        while held < HELD_STEPS and time.monotonic() - began < LIMIT_S:
            held = held + 1 if observe(admin, load, began, history) else 0
        say(cluster.ask("cluster balance --seconds 3"))
        load.end()
        say("".join(line for line in cluster.log(1).splitlines(True) if "balancing " in line))
        changes = max(sum(a != b for a, b in zip(led, led[1:])) for led in zip(*history))
        holds = held == HELD_STEPS and not load.failures and changes <= 1
        say(f"{'HOLDS' if holds else 'DOES NOT HOLD'}: {sum(load.acknowledged)} records acknowledged, the slowest after "
            f"{load.slowest_s:.2f} s; {len(load.failures)} failed sends {load.failures[:3]}; "
            f"at most {changes} change of leader for a partition")
        return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
