from .. import _references
from .._bodies import Document, document_body, given
from .._transport import api
from ..dataset import Dataset
from ..labeling import LabeledDataset, Labeling, LabelingAnalysis
from ..task import Task
from .datasets import DatasetCalls, dataset_id


class LabelingCalls(DatasetCalls):
    def save_labeling(self, name: str, definition: Document) -> Labeling:
        """Creates or updates a labeling: a dataset's classes and the functions that vote on its rows.

        `definition` has the keys of a labeling's YAML file: a dict, YAML text or the path of a file.
        """
        return Labeling(self._transport.send("PUT", api("labelings", name), document_body(definition)))

    def get_labeling(self, labeling: str) -> Labeling:
        """Returns `name@version`, or the newest version of `name`."""
        name, version = _references.split(labeling)
        return Labeling(self._transport.get(api("labelings", name), version=version))

    def analyze_labeling(
        self,
        labeling: Labeling | str,
        dataset: Dataset | str | None = None,
        *,
        examples: int | None = None,
        function: str | None = None,
        progress: bool | None = None,
    ) -> LabelingAnalysis:
        """Measures each function's coverage, overlaps, conflicts and accuracy on the labeling's dataset or `dataset`.

        `examples` is the number of example rows per function; with `function`, only that function gets any.
        """
        document = _task_document(labeling, dataset) | given(examples=examples, function=function)
        task = Task(self._transport, self._submit("label-analysis", document)).wait(progress=progress)
        return LabelingAnalysis(task.result)

    def apply_labeling(
        self, labeling: Labeling | str, dataset: Dataset | str | None = None, *, progress: bool | None = None
    ) -> LabeledDataset:
        """Combines the votes with a label model, and stores the rows with probabilistic labels.

        If nothing has changed since the last call, the existing dataset version is returned.
        """
        task = Task(self._transport, self._submit("label", _task_document(labeling, dataset))).wait(progress=progress)
        return LabeledDataset(self._transport, self.get_dataset(task.result["dataset"]).raw, task.result)


def _task_document(labeling: Labeling | str, dataset: Dataset | str | None) -> dict[str, object]:
    return given(
        labeling=labeling.id if isinstance(labeling, Labeling) else labeling,
        dataset=None if dataset is None else dataset_id(dataset),
    )
