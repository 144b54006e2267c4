"""The tutorial notebook runs in a real kernel, with a project's key."""

import uuid

import papermill
from silos import ROOT

NOTEBOOK = ROOT / "examples/python/dataframe-to-served-model.ipynb"


def test_the_tutorial_goes_from_a_dataframe_to_a_served_model_and_back(silo, silo_environment, monkeypatch, tmp_path):
    monkeypatch.setenv("OML_API_KEY", silo.project_key("py", "operator"))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    name = f"py.tutorial-{uuid.uuid4().hex[:6]}"

    executed = papermill.execute_notebook(
        NOTEBOOK, None, {"dataset_name": name, "model_name": name}, cwd=NOTEBOOK.parent, progress_bar=False
    )

    outputs = [output for cell in executed.cells for output in cell.get("outputs", [])]
    assert [output.text for output in outputs if output.output_type == "stream"] == []

    html = "".join(output.data.get("text/html", "") for output in outputs)
    for shown in ["Matches the original", '<progress value="1">', f"{name}@2 was promoted"]:
        assert shown in html

    _, late, punctual = outputs[-1].data["text/plain"].splitlines()[:3]
    assert (late.split()[5], punctual.split()[5]) == ("True", "False")
