"""Drives the Python SDK with one JSON command per line."""

import dataclasses
import json
import math
import re
import sys
import threading
import time
import urllib.error
import urllib.request
from functools import partial

from orleansml.device import Device


class App:
    def __init__(self, urls, name, folder, examples=(), held_out_examples=(), headers=None, **options):
        transport = partial(send, headers) if headers else None
        self.device = Device(urls, name, folder, threads=1, may_train=self.may_train, transport=transport, **options)
        self.device.examples = examples
        self.device.held_out_examples = held_out_examples

    def may_train(self):
        time.sleep(self.pause_seconds)
        self.allowed -= 1
        return self.allowed >= 0

    def wake(self, method, allow=math.inf, pause_seconds=0, seconds=threading.TIMEOUT_MAX):
        self.allowed = allow
        self.pause_seconds = pause_seconds
        cancel = threading.Event()
        timer = threading.Timer(seconds, cancel.set)
        timer.start()
        try:
            return method(cancel)
        finally:
            timer.cancel()


def send(own_headers, method, url, headers, body):
    try:
        response = urllib.request.urlopen(
            urllib.request.Request(url, body or None, headers | own_headers, method=method)
        )
    except urllib.error.HTTPError as error:
        response = error
    with response:
        try:
            return response.status, response.headers, response.read()
        except Exception as error:
            raise OSError(error) from error


def execute(apps, command, device, **fields):
    if command in ("open", "close"):
        apps[device] = App(**fields) if command == "open" else None
        return None

    method = getattr(apps[device].device, snake_case(command))
    result = apps[device].wake(method, **fields) if command in ("takePart", "run") else method(**fields)
    if dataclasses.is_dataclass(result):
        return {camel_case(name): getattr(result, name) for name in dir(result) if not name.startswith("_")}
    return result


def snake_case(name):
    return re.sub("[A-Z]", lambda letter: f"_{letter[0].lower()}", name)


def camel_case(name):
    return re.sub("_(.)", lambda letter: letter[1].upper(), name)


def main():
    apps = {}
    for line in sys.stdin:
        request = {snake_case(name): value for name, value in json.loads(line).items() if value is not None}
        try:
            response = {"result": execute(apps, **request)}
        except Exception as error:  # noqa: BLE001 (the scenario decides whether an error is right)
            response = {"error": f"{type(error).__name__}: {error}"}
        print(json.dumps(response), flush=True)


if __name__ == "__main__":
    main()
