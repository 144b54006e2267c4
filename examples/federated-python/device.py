"""A complete device: python device.py URL JOB EXAMPLES.json FOLDER"""

import json
import os
import sys
from pathlib import Path

from orleansml.device import Device

url, job, file, folder = sys.argv[1:]
examples = json.loads(Path(file).read_bytes())

device = Device(url, job, folder, enrolment_token=os.environ.get("OML_ENROLMENT_TOKEN"))
device.examples = examples
device.run(on_outcome=print)

print(json.dumps(device.predict(examples[:1])[0]))
