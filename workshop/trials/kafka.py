"""The few Kafka messages that the trials use, over one plain socket, with the standard library alone.

Old, non-flexible versions on purpose: they are short, and every current broker still serves them.
A request that has been encoded once can be sent many times, so that the load costs little compared with the broker.
"""

import socket
import struct

PRODUCE, FETCH, LIST_OFFSETS, METADATA, OFFSET_FETCH, API_VERSIONS = 0, 1, 2, 3, 9, 18
CREATE_TOPICS, DELETE_TOPICS, ELECT_LEADERS = 19, 20, 43
VERSIONS = {PRODUCE: 7, FETCH: 4, LIST_OFFSETS: 1, METADATA: 4, OFFSET_FETCH: 5, API_VERSIONS: 0,
            CREATE_TOPICS: 2, DELETE_TOPICS: 1, ELECT_LEADERS: 0}


def _crc_table():
    table = []
    for byte in range(256):
        for _ in range(8):
            byte = byte >> 1 ^ (0x82F63B78 if byte & 1 else 0)
        table.append(byte)
    return table


CRC_TABLE = _crc_table()


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def varint(value):
    value = value << 1 ^ value >> 63
    out = bytearray()
    while value > 0x7F:
        out.append(value & 0x7F | 0x80)
        value >>= 7
    out.append(value)
    return bytes(out)


def string(text):
    data = text.encode()
    return struct.pack(">h", len(data)) + data


def batch(value, timestamp_ms):
    """A record batch of one record without a key; its value is the batch's end but for one byte."""
    return batch_of([value], timestamp_ms)


def batch_of(values, timestamp_ms):
    """A record batch with a record without a key for each value."""
    covered = struct.pack(">hiqqqhii", 0, len(values) - 1, timestamp_ms, timestamp_ms, -1, -1, -1, len(values))
    for delta, value in enumerate(values):
        body = b"\0" + varint(0) + varint(delta) + varint(-1) + varint(len(value)) + value + varint(0)
        covered += varint(len(body)) + body
    return struct.pack(">qiibI", 0, 9 + len(covered), -1, 2, crc32c(covered)) + covered


def batches(data):
    """(base offset, next offset, the batch's bytes) of each whole batch in fetched data."""
    at = 0
    while at + 61 <= len(data):
        base, size = struct.unpack_from(">qi", data, at)
        if at + 12 + size > len(data):
            return
        last = struct.unpack_from(">i", data, at + 23)[0]
        yield base, base + last + 1, data[at:at + 12 + size]
        at += 12 + size


def request(key, body, correlation=1):
    head = struct.pack(">hhi", key, VERSIONS[key], correlation) + string("trial")
    return struct.pack(">i", len(head) + len(body)) + head + body


def produce(parts, acks=-1, timeout_ms=30000):
    """A produce request; parts is [(topic, [(partition, batch bytes)])]."""
    body = struct.pack(">hhii", -1, acks, timeout_ms, len(parts))
    for topic, partitions in parts:
        body += string(topic) + struct.pack(">i", len(partitions))
        for partition, data in partitions:
            body += struct.pack(">ii", partition, len(data)) + data
    return request(PRODUCE, body)


def fetch(topic, partition, offset, bytes_max=1 << 20, wait_ms=100):
    body = struct.pack(">iiiibi", -1, wait_ms, 1, bytes_max, 0, 1) + string(topic)
    return request(FETCH, body + struct.pack(">iiqi", 1, partition, offset, bytes_max))


def list_offsets(parts, timestamp=-1):
    """A request for the offsets of [(topic, partition)]."""
    topics = {}
    for topic, partition in parts:
        topics.setdefault(topic, []).append(struct.pack(">iq", partition, timestamp))
    body = b"".join(string(topic) + struct.pack(">i", len(each)) + b"".join(each) for topic, each in topics.items())
    return request(LIST_OFFSETS, struct.pack(">ii", -1, len(topics)) + body)


class Fields:
    """A response's fields, read in order."""

    def __init__(self, data):
        self.data, self.at = data, 0

    def take(self, form):
        values = struct.unpack_from(">" + form, self.data, self.at)
        self.at += struct.calcsize(">" + form)
        return values[0] if len(values) == 1 else values

    def skip(self, size):
        self.at += size

    def numbers(self):
        count = self.take("i")
        self.at += 4 * count
        return struct.unpack_from(f">{count}i", self.data, self.at - 4 * count)

    def string(self):
        size = self.take("h")
        if size < 0:
            return None
        self.at += size
        return self.data[self.at - size:self.at].decode()

    def bytes(self):
        size = self.take("i")
        self.at += max(size, 0)
        return self.data[self.at - max(size, 0):self.at]


class Connection:
    """One plain connection; every call waits for its response."""

    def __init__(self, port, timeout_s=60):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout_s)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def close(self):
        self.socket.close()

    def send(self, frame):
        self.socket.sendall(frame)

    def receive(self):
        size = struct.unpack(">i", self._exactly(4))[0]
        fields = Fields(self._exactly(size))
        fields.take("i")
        return fields

    def _exactly(self, size):
        data, at = bytearray(size), 0
        view = memoryview(data)
        while at < size:
            count = self.socket.recv_into(view[at:])
            if count == 0:
                raise ConnectionError("closed by the broker")
            at += count
        return data

    def call(self, frame):
        self.send(frame)
        return self.receive()

    def api_versions(self):
        return self.call(request(API_VERSIONS, b"")).take("h")

    def metadata(self, topics):
        """The number of partitions with a leader and no error, of the topics (None: all)."""
        return sum(leader >= 0 for leader, _, _ in self.cluster(topics)[1].values())

    def cluster(self, topics):
        """The brokers' ids, and (leader, replicas, ISR) by (topic, partition); the leader is -1 after an error."""
        body = struct.pack(">i", -1 if topics is None else len(topics))
        fields = self.call(request(METADATA, body + b"".join(map(string, topics or [])) + b"\0"))
        fields.take("i")
        brokers = [(fields.take("i"), fields.string(), fields.take("i"), fields.string())[0] for _ in range(fields.take("i"))]
        fields.string(), fields.take("i")
        partitions = {}
        for _ in range(fields.take("i")):
            _, topic, _ = fields.take("h"), fields.string(), fields.take("b")
            for _ in range(fields.take("i")):
                error, partition, leader = fields.take("hii")
                partitions[topic, partition] = (-1 if error else leader, fields.numbers(), fields.numbers())
        return brokers, partitions

    def elect_preferred_leaders(self):
        self.call(request(ELECT_LEADERS, struct.pack(">ii", -1, 60000)))

    def create_topic(self, topic, partitions, configs=None, replicas=1):
        body = struct.pack(">i", 1) + string(topic) + struct.pack(">ihi", partitions, replicas, 0)
        body += struct.pack(">i", len(configs or {}))
        for key, value in (configs or {}).items():
            body += string(key) + string(value)
        fields = self.call(request(CREATE_TOPICS, body + struct.pack(">ib", 60000, 0)))
        fields.take("ii"), fields.string()
        error, words = fields.take("h"), fields.string()
        if error != 0:
            raise RuntimeError(f"topic {topic} not created: {error} {words}")

    def delete_topic(self, topic):
        body = struct.pack(">i", 1) + string(topic) + struct.pack(">i", 60000)
        fields = self.call(request(DELETE_TOPICS, body))
        fields.take("ii"), fields.string()
        return fields.take("h")

    def end_offset(self, topic, partition, timestamp=-1):
        error, offset = listed(self.call(list_offsets([(topic, partition)], timestamp)))[topic, partition]
        if error != 0:
            raise RuntimeError(f"no offset for {topic}-{partition}: error {error}")
        return offset

    def committed_epoch(self, group, topic, partition):
        """The leader epoch of a committed offset, from the group's coordinator."""
        body = string(group) + struct.pack(">i", 1) + string(topic) + struct.pack(">ii", 1, partition)
        fields = self.call(request(OFFSET_FETCH, body))
        fields.take("ii"), fields.string(), fields.take("iiq")
        return fields.take("i")

    def produce(self, frame):
        """[(error, base offset)] for each partition of an encoded produce request, in order."""
        return produced(self.call(frame))

    def produce_by_partition(self, frame):
        """The same by (topic, partition)."""
        return dict(_by_partition(self.call(frame), "ihqqq", 2))

    def fetch(self, topic, partition, offset, bytes_max=1 << 20, wait_ms=100):
        """(error, high watermark, data)."""
        fields = self.call(fetch(topic, partition, offset, bytes_max, wait_ms))
        fields.take("ii"), fields.string(), fields.take("ii")
        error, high_watermark, _ = fields.take("hqq")
        for _ in range(max(fields.take("i"), 0)):
            fields.take("qq")
        return error, high_watermark, fields.bytes()

    def read_all(self, topic, partition, offset=0, bytes_max=1 << 20):
        """Each (base offset, batch) from an offset to the high watermark."""
        while True:
            error, high_watermark, data = self.fetch(topic, partition, offset, bytes_max)
            if error != 0:
                raise RuntimeError(f"fetch of {topic}-{partition} at {offset}: error {error}")
            if offset >= high_watermark:
                return
            for base, following, whole in batches(data):
                yield base, whole
                offset = following


def _by_partition(fields, form, value_at):
    for _ in range(fields.take("i")):
        topic = fields.string()
        for _ in range(fields.take("i")):
            values = fields.take(form)
            yield (topic, values[0]), (values[1], values[value_at])


def produced(fields):
    """[(error, base offset)] of a produce response."""
    return [answer for _, answer in _by_partition(fields, "ihqqq", 2)]


def listed(fields):
    """(error, offset) by (topic, partition), of a ListOffsets response."""
    return dict(_by_partition(fields, "ihqq", 3))
