"""The client."""

from ._transport import Transport
from .calls.backtests import BacktestCalls
from .calls.bundles import BundleCalls
from .calls.code import CodeCalls
from .calls.deletion import DeletionCalls
from .calls.deployment import DeploymentCalls
from .calls.erasures import ErasureCalls
from .calls.experiments import ExperimentCalls
from .calls.explanations import ExplanationCalls
from .calls.features import FeatureCalls
from .calls.labelings import LabelingCalls
from .calls.learners import LearnerCalls
from .calls.manual_labels import ManualLabelCalls
from .calls.reports import ReportCalls
from .calls.retraining import RetrainingCalls
from .calls.training import TrainingCalls


class Client(
    BacktestCalls,
    BundleCalls,
    CodeCalls,
    DeletionCalls,
    DeploymentCalls,
    ErasureCalls,
    ExperimentCalls,
    ExplanationCalls,
    FeatureCalls,
    LabelingCalls,
    LearnerCalls,
    ManualLabelCalls,
    ReportCalls,
    RetrainingCalls,
    TrainingCalls,
):
    """A connection to a cluster. It is thread-safe and needs no closing.

    `url` and `key` default to the environment variables OML_URL and OML_API_KEY, which are read at each call.
    `timeout` limits, in seconds, how long a read waits for the server; uploads and commands wait up to an hour.
    A call is repeated up to `retries` times if the cluster is unreachable or busy, without a second effect.
    By default, it is repeated five times, and for 75 s during an outage.
    """

    def __init__(
        self, url: str | None = None, key: str | None = None, *, timeout: float = 100, retries: int | None = None
    ) -> None:
        self._transport = Transport(url, key, timeout, retries)

    @property
    def url(self) -> str:
        return self._transport.url

    def __repr__(self) -> str:
        return f"Client({self.url!r})"
