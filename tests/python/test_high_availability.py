"""The steps of "High availability" in docs/operations/deploy.md, with all three silos on loopback."""

import json
import os
import re
import signal

from silos import ROOT, Silo


def test_a_dataset_and_a_key_outlive_the_silo_that_created_them(three_silos, tmp_path):
    silos = three_silos
    cluster = Silo(",".join(silo.url for silo in silos), silos[0].key)
    assert len(re.findall(r"silo-\d .*\bactive\b", cluster.oml("status").stdout, re.IGNORECASE)) == 3
    assert [silo.http("GET", "/health/ready")[0] for silo in silos] == [200, 200, 200]
    key = json.loads(silos[0].oml("key", "create", "ann", "--role", "trainer", "--json").stdout)["secret"]
    silos[0].oml("dataset", "import", "parcels", ROOT / "examples/parcels.csv")
    silos[0].oml("dataset", "export", "parcels", tmp_path / "before.csv")

    os.kill(silos[0].process_id, signal.SIGKILL)
    cluster.oml("dataset", "export", "parcels", tmp_path / "after.csv", key=key)

    assert (tmp_path / "after.csv").read_text() == (tmp_path / "before.csv").read_text() != ""
