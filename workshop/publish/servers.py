"""The servers of a rehearsal: Debian's container registry, and a stand-in for Maven Central."""

import base64
import contextlib
import email
import functools
import hashlib
import http.server
import io
import json
import socket
import subprocess
import threading
import zipfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

from engine import ROOT, run, until

HOME = ROOT / "target/rehearsal"
USER, PASSWORD = "owner", "secret"
REGISTRY_PORT, MAVEN_PORT = 5000, 5001
# From Central's list of requirements.
POM_ELEMENTS = ("groupId", "artifactId", "version", "name", "description", "url", "licenses/license/name",
                "developers/developer/name", "scm/connection", "scm/url")


def verify_signature(file: Path) -> None:
    run("gpgv", "--keyring", HOME / "public.gpg", f"{file}.asc", file)


def validate(repository: Path) -> None:
    for pom in repository.rglob("*.pom"):
        project = ElementTree.parse(pom).getroot()
        for path in POM_ELEMENTS:
            text = project.findtext("/".join("{*}" + part for part in path.split("/")))
            assert text and "${" not in text, f"{pom.name} lacks {path}"
        for suffix in ".pom", ".jar", "-sources.jar", "-javadoc.jar":
            file = pom.with_name(pom.stem + suffix)
            verify_signature(file)
            for algorithm in "md5", "sha1":
                digest = hashlib.new(algorithm, file.read_bytes()).hexdigest()
                assert Path(f"{file}.{algorithm}").read_text().strip() == digest, f"{file.name}: wrong {algorithm}"


class Central(http.server.SimpleHTTPRequestHandler):
    """Takes a bundle as the Publisher API does, validates it when its status is asked for, and serves its files."""

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers["Authorization"] != "Bearer " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode():
            self.send_error(401)
        elif self.path.startswith("/api/v1/publisher/upload?"):
            self.unpack(body)
            self.answer(201, "deployment-1")
        elif self.path == "/api/v1/publisher/status?id=deployment-1":
            try:
                validate(Path(self.directory))
                self.answer(200, json.dumps({"deploymentState": "PUBLISHED"}))
            except AssertionError as fault:
                self.answer(200, json.dumps({"deploymentState": "FAILED", "errors": str(fault)}))
        else:
            self.send_error(404)

    def unpack(self, body: bytes) -> None:
        form = email.message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\n\n".encode() + body)
        bundle = next(part for part in form.walk() if part.get_param("name", header="content-disposition") == "bundle")
        content = bundle.get_payload(decode=True)
        assert isinstance(content, bytes)
        zipfile.ZipFile(io.BytesIO(content)).extractall(self.directory)

    def answer(self, status: int, text: str) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        """A test's output has no line for each download."""


@contextlib.contextmanager
def central(folder: Path) -> Iterator[None]:
    handler = functools.partial(Central, directory=str(folder))
    with http.server.ThreadingHTTPServer(("127.0.0.1", MAVEN_PORT), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield
        server.shutdown()


@contextlib.contextmanager
def registry(folder: Path) -> Iterator[Path]:
    """With TLS and a password. Gives the certificate."""
    key, certificate, users = folder / "key.pem", folder / "certificate.pem", folder / "users"
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost",
        "-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out", certificate)
    bcrypt = run("perl", "-e", "print crypt($ARGV[0], '$2b$04$' . '.' x 22)", PASSWORD).stdout
    users.write_text(f"{USER}:{bcrypt}\n")
    (folder / "registry.yaml").write_text(json.dumps({
        "version": "0.1", "storage": {"filesystem": {"rootdirectory": str(folder / "images")}},
        "http": {"addr": f"127.0.0.1:{REGISTRY_PORT}", "tls": {"certificate": str(certificate), "key": str(key)}},
        "auth": {"htpasswd": {"realm": "rehearsal", "path": str(users)}}}))
    command = [HOME / "servers/usr/bin/docker-registry", "serve", folder / "registry.yaml"]
    with (HOME / "registry.log").open("w") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            until("the registry", lambda: listens(REGISTRY_PORT), 20)
            yield certificate
        finally:
            process.kill()


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
