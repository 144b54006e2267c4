"""Runs examples/federated-node and examples/federated-browser with the packed npm package, outside the checkout.

Both print their outcomes to stderr, and at the job's end the first example's prediction to stdout, as a line of JSON.
A device that is killed and started again with the same folder resumes. `url` may list several silos, with commas.
"""

import functools
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from silos import ROOT

# A silo needs these settings to accept the browser's requests.
BROWSER_SETTINGS = {"OrleansMl:Federated:Devices:Origins:0": "*"}

NODE_UNAVAILABLE = 3


@functools.cache
def build() -> Path:
    """Builds the package in the checkout, and returns its folder."""
    built = subprocess.run([ROOT / "scripts/node-env"], capture_output=True, text=True, check=False)
    if built.returncode == NODE_UNAVAILABLE:
        pytest.skip(built.stderr)

    assert built.returncode == 0, built.stderr
    return Path(built.stdout.strip())


def install(app: Path) -> Path:
    """Installs the tarball and both examples into the folder `app`, and returns it."""
    package = build()
    app.mkdir(parents=True, exist_ok=True)
    (app / "package.json").write_text("{}")

    subprocess.run(["npm", "pack", "--silent", package], cwd=app, check=True)
    [tarball] = app.glob("*.tgz")
    subprocess.run(["npm", "install", "--prefer-offline", "--no-audit", "--no-fund", tarball], cwd=app, check=True)

    # Unpacking the runtime's 300 MB again would test nothing of ours.
    (app / "node_modules/onnxruntime-node").symlink_to(package / "node_modules/onnxruntime-node")
    shutil.copy(ROOT / "examples/federated-node/device.mjs", app)
    subprocess.run([ROOT / "scripts/browser-device", app], check=True)
    return app


def link(app: Path) -> Path:
    """Like `install`, but faster: only for Node.js, and with the checkout's package instead of the tarball."""
    package = build()
    (app / "node_modules/@orleansml").mkdir(parents=True)
    (app / "node_modules/@orleansml/device").symlink_to(package)
    (app / "node_modules/onnxruntime-node").symlink_to(package / "node_modules/onnxruntime-node")
    shutil.copy(ROOT / "examples/federated-node/device.mjs", app)
    return app


def start_node(app, url, job, examples, folder, token, **options) -> subprocess.Popen:
    """Starts the Node.js app. `options` go to Popen; by default, stdout is a text pipe."""
    return _start(app, ["device.mjs", url, job, examples, folder], token, options)


def start_browser(app, url, job, examples, folder, token, **options) -> subprocess.Popen:
    """Starts the page in headless Chromium, which exits with the returned process."""
    chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    if not chromium:
        pytest.skip("Chromium is not installed")

    driver = build() / "test/chromium-device.mjs"
    return _start(app, [driver, chromium, app / "page", url, job, examples, folder], token, options)


def _start(app, arguments, token, options):
    defaults = {"stdout": subprocess.PIPE, "text": True, "env": {**os.environ, "OML_ENROLMENT_TOKEN": token}}
    return subprocess.Popen(["node", *map(str, arguments)], cwd=app, **{**defaults, **options})
