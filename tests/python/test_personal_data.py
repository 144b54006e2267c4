"""Imports flag personal data, and protected values do not come back."""

import time
import warnings

import pandas as pd
import pytest

import orleansml

PEOPLE = pd.DataFrame(
    {"email": ["ann@private.example", "bob@private.example"], "member": [4711, 4712], "age": [31, 45]}
)
PROTECTED = {"email": "drop", "member": "pseudonymize"}


@pytest.fixture(scope="module")
def client(url, project_key):
    return orleansml.Client(url, project_key("pharmacy"))


def pseudonyms(client, name, data):
    return list(client.import_dataset(name, data, personal_columns=PROTECTED).to_pandas().member)


def test_an_import_warns_until_the_column_has_an_action(client):
    with pytest.warns(orleansml.DataWarning, match=r"'email' \(email addresses\)"):
        flagged = client.import_dataset("pharmacy.flagged", PEOPLE.assign(email=["a@example.com", "b@example.com"]))
    with pytest.warns(orleansml.DataWarning, match="earlier versions still contain the original values of 'email'"):
        client.import_dataset("pharmacy.flagged", PEOPLE, personal_data="drop")

    assert flagged.personal_data.kinds["email"] == ["email"]


def test_pseudonyms_join_across_formats_and_datasets_but_not_across_projects(client, url, project_key, tmp_path):
    PEOPLE.to_csv(tmp_path / "people.csv", index=False)

    members = pseudonyms(client, "pharmacy.members", PEOPLE)

    assert pseudonyms(client, "pharmacy.visits", tmp_path / "people.csv") == members
    assert pseudonyms(client, "pharmacy.floats", PEOPLE.astype({"member": float})) == members
    assert not set(pseudonyms(orleansml.Client(url, project_key("gym")), "gym.members", PEOPLE)) & set(members)


def test_later_appends_and_imports_are_protected_without_any_option(client):
    members = pseudonyms(client, "pharmacy.later", PEOPLE)

    with warnings.catch_warnings():
        warnings.simplefilter("error")
        appended = client.append_dataset("pharmacy.later", PEOPLE).to_pandas()
        replaced = client.import_dataset("pharmacy.later", PEOPLE).to_pandas()

    assert list(appended.columns) == list(replaced.columns) == ["member", "age"]
    assert list(appended.member) == members * 2
    assert list(replaced.member) == members


def test_no_file_of_the_silo_keeps_a_protected_value(client, silo, tmp_path):
    if silo.data is None:
        pytest.skip("the silo's folder is not known")
    (tmp_path / "secret.csv").write_text("email,age\nerased@private.example,31\nother@private.example,45\n")

    def holders():
        found = []
        for file in silo.data.rglob("*"):
            try:
                found += [file] if file.is_file() and b"erased@private" in file.read_bytes() else []
            except FileNotFoundError:
                continue
        return found

    client.import_dataset("pharmacy.erased", tmp_path / "secret.csv", personal_data="pseudonymize")

    # The upload is deleted just after its task has ended.
    deadline = time.monotonic() + 60
    while holders() and time.monotonic() < deadline:
        time.sleep(0.2)
    assert holders() == []
