"""An app with the SDK under test."""

from collections import defaultdict

import numpy as np

from .network import offline


class Phone:
    """`fault(request)` may return a response or raise a ConnectionError. If it returns None, the gateway responds."""

    def __init__(self, driver, network, gateway, folder, **options):
        self.driver = driver
        self.gateway = gateway
        self.folder = folder
        self.fault = None
        self.requests = []
        self.options = {"urls": [network.connect(self.respond)], "folder": folder}
        self.restart(**options)

    def restart(self, **changes):
        self.options |= changes
        self.call("open", **self.options)
        return self

    def call(self, command, **fields):
        """In a result, an absent field reads as None."""
        result = self.driver.call(command, device=self.folder, **fields)
        return defaultdict(lambda: None, result) if isinstance(result, dict) else result

    def take_part(self, **limits):
        return self.call("takePart", **limits)

    def refresh(self):
        """Returns the version that predicts afterwards."""
        self.call("refresh")
        return self.call("status")["version"]

    def predict(self, examples, output):
        """Returns one output of all examples as a flat array, and checks that no request was sent."""
        sent = len(self.requests)
        predictions = self.call("predict", examples=examples)
        assert len(self.requests) == sent
        return np.ravel([row[output] for row in predictions])

    def stored_bytes(self):
        return sum(path.stat().st_size for path in self.folder.rglob("*") if path.is_file())

    def wake_with_data_limit(self, limit):
        """Takes part with a connection that breaks once it has uploaded `limit` bytes."""
        first = len(self.requests)

        def limited(request):
            if sum(len(each.body) for each in self.requests[first:]) > limit:
                offline(request)

        self.fault = limited
        return self.restart().take_part()

    def respond(self, request):
        self.requests.append(request)
        return (self.fault and self.fault(request)) or self.gateway(request)
