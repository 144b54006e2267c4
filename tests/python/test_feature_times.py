"""Feature reads do not depend on the time zone of the client or the silo."""

import json


def test_a_time_without_an_offset_is_utc(start_silo, monkeypatch, tmp_path):
    monkeypatch.setenv("TZ", "Asia/Tokyo")
    silo = start_silo()
    (tmp_path / "sales.csv").write_text("shop,day,amount\nnorth,2025-03-04,100\nnorth,2025-03-05,90\n")
    (tmp_path / "sales.yaml").write_text("{ dataset: sales, keys: [shop], time: day }")
    silo.oml("dataset", "import", "sales", tmp_path / "sales.csv", "--validation", 0, "--test", 0)
    silo.oml("feature-view", "create", "sales", tmp_path / "sales.yaml")
    silo.oml("feature-view", "publish", "sales")

    for at, amount in [("2025-03-05T00:00:00", 90), ("2025-03-05T00:00:00+01:00", 100)]:
        printed = silo.oml("feature-view", "read", "sales", "shop=north", "--at", at, "--json").stdout
        body = {"features": ["sales"], "rows": [{"shop": "north"}], "at": at}

        assert json.loads(printed)["rows"][0]["amount"] == amount
        assert silo.http("POST", "/api/v1/features/read", body)[1]["rows"][0]["amount"] == amount
