#!/usr/bin/env python3
"""What very many partitions cost, with the default settings of this machine.

    partitions_at_scale.py one [partitions, 100000] [records for each, 1] [seconds of idling, 60]
    partitions_at_scale.py busy [partitions, 5000] [seconds of idling, 30] [partitions written to, 1000] [open files]
    partitions_at_scale.py three [partitions, 30000] [kills, 3]
    partitions_at_scale.py million [partitions, 1000000]

one      One node: creation, a record of 100 bytes for each partition, memory, idle CPU, a scrape, a clean stop, a kill.
busy     One node with a heap of 128 MiB: repeated writes to some partitions, of which none may fail, a stop, a kill.
three    Three nodes and three replicas: creation, and the fail-over after a kill of each node in turn.
million  Three nodes and one replica: creation, a record for every hundredth partition, a restart of all nodes.

Where APACHE_JARS names a folder with the jars of Apache Kafka, that runs instead, with a heap of 4 GiB for each node.
Every acknowledged record must be there after each start.
"""

import collections
import concurrent.futures
import contextlib
import os
import random
import sys
import threading
import time
import urllib.request

from kafka import batch, list_offsets, listed, produce
from rig import APACHE_JARS, COUNTED, SMALL_MACHINE, Broker, Sampler, folder, gone, say

# Apache Kafka creates at most 10,000 partitions in one request.
TOPIC_PARTITIONS_MAX = 5_000
AT_ONCE = 1_000
BUSY_TOPICS = 5
BUSY_AT_ONCE = 50
WAIT_S = 300
# In the first, the JVM still compiles.
IDLE_PERIODS = 3
NODES = (1, 2, 3)


class Cluster(contextlib.AbstractContextManager):
    """Brokers that are also the controllers, their topics, and the end of each partition that was written to."""

    def __init__(self, nodes, partitions, topics_min=1):
        self.root, self.ends, self.overwritten = folder("scale"), {}, 0
        each = min(partitions // topics_min, TOPIC_PARTITIONS_MAX)
        self.topics = {f"many-{number}": each for number in range(partitions // each)}
        self.brokers = {node: Broker(self.root / str(node), options=COUNTED, apache_heap="4G") for node in nodes}
        first = random.randint(20000, 30000)
        voters = ",".join(f"{node}@127.0.0.1:{first + 3 * node + 1}" for node in nodes)
        for node, broker in self.brokers.items():
            broker.port = first + 3 * node
            if len(nodes) > 1:
                broker.overrides.update(
                    node_id=node, process_roles="broker,controller", controller_quorum_voters=voters,
                    controller_listener_names="CONTROLLER",
                    listeners=f"PLAINTEXT://127.0.0.1:{broker.port},CONTROLLER://127.0.0.1:{broker.port + 1}")
            elif not APACHE_JARS:
                broker.overrides.update(metrics_listener=f"127.0.0.1:{broker.port + 2}")

    def __exit__(self, *_):
        for broker in self.brokers.values():
            broker.end()
        if "KEEP" not in os.environ:
            gone(self.root)

    def each(self, action):
        """Runs an action on all brokers at once; the seconds it took."""
        began = time.monotonic()
        threads = [threading.Thread(target=action, args=(broker,)) for broker in self.brokers.values()]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        return time.monotonic() - began

    def cpu_s(self):
        return sum(broker.cpu_s() for broker in self.brokers.values())

    def create(self, replicas):
        """The seconds until the topics are created and, in a cluster, every leader answers for each of its partitions."""
        connection = self.brokers[1].connect(WAIT_S)
        wait(lambda: len(connection.cluster([])[0]) == len(self.brokers), "all brokers are registered")
        began = time.monotonic()
        for topic, partitions in self.topics.items():
            connection.create_topic(topic, partitions, replicas=replicas)
        connection.close()
        for topic in self.topics if len(self.brokers) > 1 else []:
            self.await_served(self.leaders([topic]))
        return time.monotonic() - began

    def replicas(self, topics=None, asking=1):
        """(leader, replicas, ISR) of each partition."""
        with contextlib.closing(self.brokers[asking].connect(WAIT_S)) as connection:
            found = {}
            for topic in topics or self.topics:
                wait(lambda: found.update(part := connection.cluster([topic])[1]) or len(part) == self.topics[topic], topic)
            return found

    def leaders(self, topics=None, asking=1):
        """The partitions of each leader."""
        led = collections.defaultdict(list)
        for part, (leader, _, _) in self.replicas(topics, asking).items():
            led[leader].append(part)
        return led

    def await_served(self, led):
        """The end offset of each partition, once its leader answers."""
        return self.ask_leaders(led, lambda connection, some: listed(connection.call(list_offsets(some))))

    def write(self, led):
        data = batch(b"x" * 100, int(time.time() * 1000))

        def send(connection, some):
            topics = collections.defaultdict(list)
            for topic, partition in some:
                topics[topic].append((partition, data))
            return connection.produce_by_partition(produce(list(topics.items())))

        for part, base in self.ask_leaders(led, send).items():
            self.acknowledged(part, base)

    def acknowledged(self, part, offset):
        """An offset that is assigned again shows a loss, which the new end would hide."""
        self.overwritten += max(0, self.ends.get(part, 0) - offset)
        self.ends[part] = offset + 1

    def ask_leaders(self, led, ask):
        """The result for each partition. Like any Kafka client, it asks all leaders at the same time."""
        results = {}
        with concurrent.futures.ThreadPoolExecutor(len(NODES)) as threads:
            list(threads.map(lambda node: self.repeat(node, led[node], ask, results), led))
        return results

    def repeat(self, node, parts, ask, results):
        """Asks for so many partitions at once, and again for those that have an error."""
        with contextlib.closing(self.brokers[node].connect(WAIT_S)) as connection:
            for first in range(0, len(parts), AT_ONCE):
                left = parts[first:first + AT_ONCE]

                def attempt():
                    answers = ask(connection, left)
                    results.update((part, value) for part, (error, value) in answers.items() if error == 0)
                    left[:] = [part for part in left if answers[part][0] != 0]
                    return not left

                wait(attempt, f"node {node} serves {left[0]}")

    def lost(self):
        led = {node: [part for part in parts if part in self.ends] for node, parts in self.leaders().items()}
        return self.overwritten + sum(max(0, self.ends[part] - end) for part, end in self.await_served(led).items())

    def await_in_sync(self):
        """Waits until all replicas are in sync, and the preferred ones lead."""
        def settled():
            with contextlib.closing(self.brokers[1].connect(WAIT_S)) as connection:
                connection.elect_preferred_leaders()
            return all(leader == replicas[0] and len(isr) == len(replicas) for leader, replicas, isr in self.replicas().values())

        wait(settled, "all replicas are in sync", 1)


def wait(holds, what, pause_s=0.01):
    began = time.monotonic()
    while not holds():
        if time.monotonic() - began > WAIT_S:
            raise RuntimeError(f"not within {WAIT_S} s: {what}")
        time.sleep(pause_s)


def first_acknowledgement(cluster):
    began = time.monotonic()
    cluster.brokers[1].start(WAIT_S, topics=[])
    topic, partitions = list(cluster.topics.items())[-1]
    cluster.write({1: [(topic, partitions - 1)]})
    return time.monotonic() - began


def idle_share(cluster, seconds):
    began, cpu = time.monotonic(), cluster.cpu_s()
    time.sleep(seconds)
    return (cluster.cpu_s() - cpu) / (time.monotonic() - began)


def one(partitions=100_000, records=1, idle_s=60):
    with Cluster([1], partitions) as cluster:
        broker = cluster.brokers[1]
        broker.start(WAIT_S)
        empty_mib, memory, cpu = broker.memory_mib(True)[0], Sampler(broker), broker.cpu_s()
        created_s, led, began = cluster.create(1), cluster.leaders(), time.monotonic()
        for _ in range(records):
            cluster.write(led)
        written_s = time.monotonic() - began
        time.sleep(5)
        say(f"creation {created_s:.1f} s, writes {written_s:.1f} s; {broker.cpu_s() - cpu:.1f} s of CPU with the next 5 s; "
            f"at most {memory.end():.0f} MiB resident")
        shares = ", ".join(f"{idle_share(cluster, idle_s):.2%}" for _ in range(IDLE_PERIODS))
        say(f"idle, in periods of {idle_s} s: {shares} of a core; {broker.sizes()}")
        if not APACHE_JARS:
            for _ in range(2):
                began = time.monotonic()
                page = urllib.request.urlopen(f"http://127.0.0.1:{broker.port + 2}/metrics").read()
                say(f"scrape: {time.monotonic() - began:.2f} s, {len(page) >> 10} KiB")
        say(f"heap: {(broker.memory_mib(True)[0] - empty_mib) * 2 ** 20 / partitions:.0f} bytes for each partition")
        cluster.write(led)
        say(f"clean stop right after a write to each: {broker.stop(WAIT_S):.1f} s")
        say(f"start to first acknowledgement: {first_acknowledgement(cluster):.1f} s")
        cluster.write(led)
        broker.kill()
        say(f"the same after a kill right after a write to each: {first_acknowledgement(cluster):.1f} s")
        return cluster.lost()


def write_repeatedly(cluster, written, seconds):
    """Writes to the first partitions of each topic, at least once, without retries."""
    data, indexes = batch(b"x" * 100, int(time.time() * 1000)), range(written // len(cluster.topics))
    requests = [produce([(topic, [(index, data) for index in indexes[first:first + BUSY_AT_ONCE]])])
                for topic in cluster.topics for first in indexes[::BUSY_AT_ONCE]]
    began, cpu, records = time.monotonic(), cluster.cpu_s(), 0
    with contextlib.closing(cluster.brokers[1].connect()) as connection:
        while records == 0 or time.monotonic() - began < seconds:
            for request in requests:
                for part, (error, base) in connection.produce_by_partition(request).items():
                    if error != 0:
                        raise RuntimeError(f"{part}: error {error}")
                    cluster.acknowledged(part, base)
                    records += 1
    say(f"{records / (time.monotonic() - began):.0f} records/s, {(cluster.cpu_s() - cpu) / records * 1e6:.1f} us of CPU for each")


def busy(partitions=5_000, idle_s=30, written=1_000, files_max=None):
    os.environ["KAFKA_HEAP_OPTS"] = os.environ["KAFKA_HEAP_OPTS"] or SMALL_MACHINE
    with Cluster([1], partitions, BUSY_TOPICS) as cluster:
        broker, written = cluster.brokers[1], min(written, partitions)
        broker.files_max = files_max
        broker.start()
        say(f"empty: {broker.sizes()}; creation: {cluster.create(1):.2f} s")
        wait(lambda: -1 not in cluster.leaders(), "all partitions have leaders")
        for seconds in (0, 5):
            say(f"idle: {idle_share(cluster, idle_s):.2%} of a core; {broker.sizes()}")
            write_repeatedly(cluster, written, seconds)
        for how, end in (("a clean stop", broker.stop), ("SIGKILL", broker.kill)):
            end()
            say(f"start after {how}: {broker.start():.2f} s, CPU {broker.cpu_at_serving:.2f} s; {broker.sizes()}")
            wait(lambda: -1 not in cluster.leaders(), "all partitions have leaders")
            with contextlib.closing(broker.connect()) as connection:
                if lost := sum(max(0, offset - connection.end_offset(*part)) for part, offset in cluster.ends.items()):
                    return lost
            write_repeatedly(cluster, written, 2)
        say(f"clean stop: {broker.stop():.2f} s")
        return cluster.overwritten


def fail_over(cluster, victim):
    """Asks the other nodes for the victim's partitions until one of them answers for each."""
    left, led = cluster.leaders()[victim], collections.defaultdict(list)
    connections = {node: broker.connect(WAIT_S) for node, broker in cluster.brokers.items() if node != victim}

    def ask(parts):
        request, served = list_offsets(parts), set()
        for connection in connections.values():
            connection.send(request)
        for node, connection in connections.items():
            led[node] += [part for part, (error, _) in listed(connection.receive()).items() if error == 0 and part not in served]
            served.update(led[node])
        left[:] = [part for part in left if part not in served]
        return served.issuperset(parts)

    began = time.monotonic()
    cluster.brokers[victim].kill()
    sample = left[::-len(left) // 20]
    wait(lambda: ask(list(set(sample).intersection(left))), "a sample has new leaders", 0.02)
    wait(lambda: not left or ask(left[:]), "all partitions have new leaders", 0.05)
    served_s = time.monotonic() - began
    cluster.write(led)
    say(f"kill of node {victim}: {sum(map(len, led.values()))} new leaders serve after {served_s:.2f} s, "
        f"and each has acknowledged a record after {time.monotonic() - began:.2f} s")


def three(partitions=30_000, kills=3):
    with Cluster(NODES, partitions) as cluster:
        cluster.each(lambda broker: broker.start(WAIT_S))
        empty_mib = cluster.brokers[1].memory_mib(True)[0]
        say(f"creation: {cluster.create(3):.1f} s")
        began = time.monotonic()
        cluster.write(cluster.leaders())
        say(f"a record for each: {time.monotonic() - began:.1f} s")
        time.sleep(10)
        say(f"heap: {(cluster.brokers[1].memory_mib(True)[0] - empty_mib) * 2 ** 20 / partitions:.0f} bytes for each replica")
        for kill in range(kills):
            cluster.await_in_sync()
            time.sleep(3)
            victim = NODES[kill % len(NODES)]
            fail_over(cluster, victim)
            cluster.brokers[victim].start(WAIT_S, topics=[])
        cluster.await_in_sync()
        return cluster.lost()


def million(partitions=1_000_000):
    with Cluster(NODES, partitions) as cluster:
        for broker in cluster.brokers.values():
            broker.overrides.update({} if APACHE_JARS else {"max_broker_partitions": partitions // 2})
        cluster.each(lambda broker: broker.start(WAIT_S))
        memories = [Sampler(broker) for broker in cluster.brokers.values()]
        say(f"creation: {cluster.create(1):.1f} s")
        cluster.write({node: parts[::100] for node, parts in cluster.leaders().items()})
        say(f"at most {sum(memory.end() for memory in memories):.0f} MiB resident in all")
        say(f"stop: {cluster.each(lambda broker: broker.stop(WAIT_S)):.1f} s")
        began = time.monotonic()
        cluster.each(lambda broker: broker.start(WAIT_S, topics=[]))
        memories = [Sampler(broker) for broker in cluster.brokers.values()]
        wait(lambda: -1 not in cluster.leaders(), "all partitions have leaders")
        cluster.await_served(cluster.leaders())
        say(f"restart until all are served: {time.monotonic() - began:.1f} s; "
            f"at most {sum(memory.end() for memory in memories):.0f} MiB resident in all")
        return cluster.lost()


def main():
    os.environ.setdefault("KAFKA_HEAP_OPTS", "")
    modes = {"one": one, "busy": busy, "three": three, "million": million}
    lost = modes[sys.argv[1] if len(sys.argv) > 1 else "one"](*map(int, sys.argv[2:]))
    say("HOLDS: nothing lost" if lost == 0 else f"DOES NOT HOLD: {lost} records lost")
    return 0 if lost == 0 else 1


if __name__ == "__main__":
    sys.exit(main())
