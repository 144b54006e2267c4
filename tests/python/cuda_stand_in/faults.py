"""Breaks the stand-in GPU of a silo. scripts/check-cuda-faults prepares the folder that is the only argument."""

import json
import os
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path

import onnx

HEADER = '<ir_version: 8, opset_import: ["": 17, "ai.onnx.ml": 3]>'
# Scaler runs on the CPU, so the session uses pinned memory, which it frees in a destructor.
SCALED = """m (float[N, 1] x) => (float[N, 1] y) {
    flat = Flatten(x)
    y = ai.onnx.ml.Scaler<offset = [0.0], scale = [2.0]>(flat)
}"""
# The stand-in has no kernels, so only the product's shape is used.
OUTER = """m (float[N, 1] x) => (int64[2] y) <int64[2] row = {1, -1}> {
    t = Reshape(x, row)
    product = MatMul(x, t)
    y = Shape(product)
}"""

work = Path(sys.argv[1])
with socket.create_server(("127.0.0.1", 0)) as listener:
    url = f"http://127.0.0.1:{listener.getsockname()[1]}"


def call(method, path, body=None):
    is_file = isinstance(body, bytes)
    content = body if is_file or body is None else json.dumps(body).encode()
    headers = {"Content-Type": "application/octet-stream" if is_file else "application/json"}
    try:
        response = urllib.request.urlopen(urllib.request.Request(url + path, content, headers, method=method))
    except urllib.error.HTTPError as error:
        response = error
    except OSError:
        return 0, ""

    with response:
        return response.status, response.read().decode()


def add(name, graph):
    content = onnx.parser.parse_model(HEADER + graph).SerializeToString()
    for status, answer in (
        call("POST", f"/api/v1/models/{name}/import", content),
        call("PUT", f"/api/v1/models/{name}/serving", {"policy": {"device": "cuda"}}),
    ):
        assert status in (200, 201), answer


def expect(name, rows, statuses, device):
    tensor = {"name": "x", "datatype": "FP32", "shape": [rows, 1], "data": [1] * rows}
    answers = [call("POST", f"/v2/models/{name}/infer", {"inputs": [tensor]}) for _ in statuses]
    index = call("GET", f"/v2/models/{name}/stats")[1]
    print(f"{name}, {rows} rows: {[status for status, _ in answers]}, expected on {device}")
    assert [status for status, _ in answers] == statuses, answers
    assert f'"device":"{device}"' in index, index


environment = os.environ | {"LD_LIBRARY_PATH": str(work), "FAKE_CUDA_BROKEN": str(work / "broken")}
options = ["--Silo:Roles", "gateway,serve", "--Silo:ServingDevices", "cuda:0=1GiB", "--Silo:SiloPort", "0"]
command = ["dotnet", work / "silo/OrleansMl.Silo.dll", "--url", url, "--data", work / "data", *options]
with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as silo:
    try:
        while call("GET", "/health/ready")[0] != 200:
            assert silo.poll() is None, "The silo did not start."
            time.sleep(0.5)

        add("outer", OUTER)
        add("scaled", SCALED)
        expect("outer", 7_000, [503, 200], "cuda:0")
        expect("outer", 17_000, [400], "cuda:0")
        expect("scaled", 1, [200], "cuda:0")

        (work / "broken").touch()
        expect("scaled", 1, [503, 200, 200], "cpu")
        expect("outer", 10, [200], "cpu")
    finally:
        silo.terminate()

assert silo.returncode == 0, f"The silo exited with {silo.returncode}."
print("The silo survived.")
