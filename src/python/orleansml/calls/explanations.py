from typing import Literal

from .. import _kept_columns, _references
from .._bodies import given, json_body
from .._transport import api
from ..errors import InvalidInputError
from ..explanation import Explanation
from .models import Model, model_id
from .tasks import TaskCalls


class ExplanationCalls(TaskCalls):
    def explain_prediction(
        self,
        model: Model,
        prediction: str | None = None,
        *,
        row: int = 0,
        key: str | int | None = None,
        method: Literal["shapley-sampling", "occlusion", "shapley"] = "shapley-sampling",
        label: str | bool | None = None,
    ) -> Explanation:
        """Explains a stored prediction with the version and the inputs that it had, as `oml model explain` does.

        Name it by its ID and the `row` of its request, or by the `key` of continuous training, which stands for the
        latest prediction with that value. `label` is the class to explain. Nothing is stored. Raises NotFoundError if
        the prediction has expired or was erased. Needs the role backend.
        """
        if (prediction is None) == (key is None):
            raise InvalidInputError("Expected either a prediction's ID or key.")

        # A typed prediction in .NET has its row in its ID.
        request, _, suffix = (prediction or "").partition(".")
        query = given(
            prediction=request if suffix.isdecimal() else prediction,
            row=int(suffix) if suffix.isdecimal() else int(row),
            key=_kept_columns.text_of(key),
            explain=given(method=method, **{"class": _kept_columns.text_of(label)}),
        )
        path = api("models", _references.split(model_id(model))[0], "predictions", "explain")
        return Explanation(self._transport.send("POST", path, json_body(query)))
