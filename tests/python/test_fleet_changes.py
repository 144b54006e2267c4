"""Slow links and withdrawn consent, over the raw protocol and with `oml`."""

import secrets
import socket
from urllib.parse import urlsplit

from federated_jobs import enrolment_token


def test_a_late_body_gets_an_error_that_every_sdk_retries(silo):
    address = urlsplit(silo.url)
    with socket.create_connection((address.hostname, address.port), timeout=120) as connection:
        head = f"POST /fl/v1/devices HTTP/1.1\r\nHost: {address.netloc}\r\nContent-Type: application/json\r\n"
        connection.sendall(f"{head}Content-Length: 100\r\n\r\n".encode())
        response = connection.makefile().read()

    assert response.startswith("HTTP/1.1 408") and "Retry-After: " in response
    assert '"code":"timeout"' in response


def test_oml_forgets_a_device(silo):
    body = {"secret": secrets.token_urlsafe(32)}
    device = silo.http("POST", "/fl/v1/devices", body, key=enrolment_token(silo, "default"))[1]

    silo.oml("federated-job", "forget", device["device"])

    status, error = silo.http("POST", "/fl/v1/check-in", {}, key=device["token"])
    assert (status, error["reason"]) == (403, "forgotten")
