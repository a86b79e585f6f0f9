"""What the trials of import and backup share: an application with transactions, and reading whole topics back."""

import subprocess
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from rig import HOME

QUIET = {"log_level": 0}
ACLS = {"authorizer_class_name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super_users": "User:ANONYMOUS"}


def command(address, *words):
    return [str(HOME / "barnabas"), *map(str, words), *(["-b", address] if address else [])]


def run(address, *words, code=0, given=""):
    """Runs a command of Barnabas; its results and messages."""
    done = subprocess.run(command(address, *words), input=given, capture_output=True, text=True)
    assert done.returncode == code, f"{words} ended with {done.returncode}: {done.stdout}{done.stderr}"
    return (done.stdout + done.stderr).strip()


class Application(threading.Thread):
    """Writes each number to all three partitions of `ledger` in one transaction, with the next number as the offset of
    the group `ledger-app` in `numbers`. Every fifth attempt is aborted. It also updates the compacted topic `table`."""

    def __init__(self, address):
        super().__init__(daemon=True)
        self.address, self.running = address, True
        for topic, partitions, policy in ("ledger", 3, "delete"), ("numbers", 1, "delete"), ("table", 2, "compact"):
            run(address, "topics", "create", topic, "--partitions", partitions, "--config", f"cleanup.policy={policy}",
                "--config", "segment.ms=2000", "--config", "min.cleanable.dirty.ratio=0.01")
        run(address, "produce", "numbers", given="".join(f"{number}\n" for number in range(200_000)))
        self.start()

    def run(self):
        while self.running:
            try:
                self.work()
            except KafkaException:
                time.sleep(0.5)

    def work(self):
        producer = Producer({"bootstrap.servers": self.address, "transactional.id": "ledger-app", "linger.ms": 0, **QUIET})
        producer.init_transactions(30)
        group = Consumer({"bootstrap.servers": self.address, "group.id": "ledger-app", **QUIET})
        try:
            number, attempts = max(0, committed(self.address, "ledger-app", "numbers", 1)[0]), 0
            while self.running:
                attempts += 1
                producer.begin_transaction()
                for partition in range(3):
                    producer.produce("ledger", str(number), partition=partition, headers={"attempt": str(attempts)})
                producer.produce("table", None if number % 7 == 0 else str(number), key=str(number % 100))
                producer.send_offsets_to_transaction(
                    [TopicPartition("numbers", 0, number + 1)], group.consumer_group_metadata(), 10)
                if attempts % 5 == 0:
                    producer.flush(10)
                    producer.abort_transaction(10)
                else:
                    producer.commit_transaction(10)
                    number += 1
        finally:
            group.close()

    def end(self):
        self.running = False
        self.join()


def committed(address, group, topic, partitions):
    consumer = Consumer({"bootstrap.servers": address, "group.id": group, **QUIET})
    try:
        return [each.offset for each in consumer.committed([TopicPartition(topic, index) for index in range(partitions)], 30)]
    finally:
        consumer.close()


def records(address, topic, partitions):
    """The committed records of each partition, as (offset, timestamp, key, value, headers), read by librdkafka."""
    consumer = Consumer({"bootstrap.servers": address, "group.id": "unused", "enable.auto.commit": False,
                         "enable.partition.eof": True, "isolation.level": "read_committed", "check.crcs": True, **QUIET})
    consumer.assign([TopicPartition(topic, index, -2) for index in range(partitions)])
    found, left = [[] for _ in range(partitions)], set(range(partitions))
    while left:
        record = consumer.poll(30)
        assert record is not None, f"{topic} can't be read"
        if record.error() is None:
            found[record.partition()].append(
                (record.offset(), record.timestamp(), record.key(), record.value(), record.headers()))
        elif record.error().code() == KafkaError._PARTITION_EOF:
            left.discard(record.partition())
    consumer.close()
    return found


def table(address):
    """The latest value of each key of `table`."""
    latest = {key: value for partition in records(address, "table", 2) for _, _, key, value, _ in partition}
    return {key: value for key, value in latest.items() if value is not None}


def check_ledger(address):
    """Checks that all partitions, the table and the group's offset show the same transactions; their number."""
    count = committed(address, "ledger-app", "numbers", 1)[0]
    for partition in records(address, "ledger", 3):
        assert [int(record[3]) for record in partition] == list(range(count)), f"a partition does not have {count} numbers"
    last = {str(number % 100).encode(): number for number in range(count)}
    assert table(address) == {key: str(number).encode() for key, number in last.items() if number % 7}, "the table differs"
    return count
