"""Simple queries of PostgreSQL's protocol over one plain socket, with the standard library alone."""

import socket
import struct
import time


class Postgres:
    """A session. It waits for a server that is still starting."""

    def __init__(self, port, user="trial", password="", wait_s=120):
        deadline = time.monotonic() + wait_s
        while True:
            try:
                self.socket = socket.create_connection(("127.0.0.1", port))
                break
            except ConnectionRefusedError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.01)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input, self.password = self.socket.makefile("rb"), password
        self._send(b"", struct.pack(">i", 3 << 16) + f"user\0{user}\0\0".encode())
        self._rows()

    def rows(self, query):
        """Each row is a list of texts."""
        self._send(b"Q", query.encode() + b"\0")
        return self._rows()

    def discard(self, query):
        """Runs a query with many rows, at little cost to this process."""
        self._send(b"Q", query.encode() + b"\0")
        tail = b""
        while not tail.endswith(b"Z\0\0\0\5I"):
            data = self.input.read1(1 << 20)
            if not data:
                raise ConnectionError("the server has closed the connection")
            tail = (tail + data[-64:])[-64:]
        if b"SELECT " not in tail:
            raise RuntimeError(f"the query has failed: {tail}")

    def close(self):
        self.input.close()
        self.socket.close()

    def _send(self, kind, body):
        self.socket.sendall(kind + struct.pack(">i", len(body) + 4) + body)

    def _rows(self):
        rows, error = [], None
        while True:
            head = self.input.read(5)
            if len(head) < 5:
                raise ConnectionError(error or "the server has closed the connection")
            kind, body = head[:1], self.input.read(int.from_bytes(head[1:], "big") - 4)
            if kind == b"D":
                rows.append(_values(body))
            elif kind == b"R" and body == struct.pack(">i", 3):
                self._send(b"p", self.password.encode() + b"\0")
            elif kind == b"E":
                error = next(field[1:] for field in body.decode().split("\0") if field.startswith("M"))
            elif kind == b"Z" and error:
                raise RuntimeError(error)
            elif kind == b"Z":
                return rows


def _values(body):
    values, at = [], 2
    while at < len(body):
        length = int.from_bytes(body[at:at + 4], "big", signed=True)
        values.append(None if length < 0 else body[at + 4:at + 4 + length].decode())
        at += 4 + max(0, length)
    return values
