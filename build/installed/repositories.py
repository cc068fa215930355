"""A company's Maven repository, npm registry and Python index on loopback. Argument: the directory for their files.

Anyone may read, and REPOSITORY_USER with REPOSITORY_PASSWORD may publish. No package can be replaced.
"""

import base64
import email
import hashlib
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

ROOT = Path(sys.argv[1])
LOGIN = f"{os.environ['REPOSITORY_USER']}:{os.environ['REPOSITORY_PASSWORD']}"
AUTHORIZATION = "Basic " + base64.b64encode(LOGIN.encode()).decode()


def store(file: Path, content: bytes) -> int:
    """Writes the file unless it would replace a package, and returns the status."""
    if file.exists() and not file.name.startswith("maven-metadata.xml"):
        return 409
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(content)
    return 201


class Repositories(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, status: int, body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def file(self) -> Path:
        return ROOT / self.path.lstrip("/")

    def do_GET(self) -> None:
        if self.headers.get("Authorization", AUTHORIZATION) != AUTHORIZATION:
            self.respond(401)
        elif self.file().is_file():
            self.respond(200, self.file().read_bytes())
        else:
            self.respond(404)

    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.headers["Authorization"] != AUTHORIZATION:
            self.respond(401)
        elif self.command == "POST":
            self.respond(self.store_wheel(body))
        elif self.path.startswith("/npm"):
            self.respond(self.store_npm_package(body))
        else:
            self.respond(store(self.file(), body))

    def do_POST(self) -> None:
        self.do_PUT()

    def store_npm_package(self, body: bytes) -> int:
        for name, attachment in json.loads(body)["_attachments"].items():
            store(self.file().parent / name, base64.b64decode(attachment["data"]))
        return store(self.file(), body)

    def store_wheel(self, body: bytes) -> int:
        form = email.message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode() + body)
        parts = {part.get_param("name", header="Content-Disposition"): part for part in form.walk()}
        content = parts["content"].get_payload(decode=True)
        if not isinstance(content, bytes) or parts[":action"].get_payload() != "file_upload":
            return 400
        if parts["sha256_digest"].get_payload() != hashlib.sha256(content).hexdigest():
            return 400
        return store(self.file() / str(parts["content"].get_filename()), content)


with ThreadingHTTPServer(("127.0.0.1", 0), Repositories) as server:
    print(f"listening on http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
