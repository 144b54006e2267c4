"""The Python client of OrleansMl.

The functions of this module are the methods of a `Client` that reads OML_URL and OML_API_KEY.
"""

from . import _telemetry  # noqa: F401 (imported for its effect on the environment)
from ._version import VERSION
from .backtest_task import Backtest
from .client import Client
from .code_task import CodeTask
from .dataset import Dataset
from .deletion import Deletion
from .erasure import ErasureReceipt
from .errors import (
    AuthenticationError,
    ConflictError,
    ConversionError,
    DataWarning,
    DeploymentWarning,
    InvalidInputError,
    NotFoundError,
    OrleansMlError,
    OrleansMlWarning,
    PermissionDeniedError,
    PredictionMismatchError,
    RateLimitError,
    TaskFailedError,
    TrainingWarning,
    UnavailableError,
)
from .evaluation import Evaluation, Promotion
from .explanation import Explanation
from .feature_view import FeatureView
from .labeling import LabeledDataset, Labeling, LabelingAnalysis
from .learner import Learner
from .model_version import ModelVersion
from .privacy_budget import PrivacyBudget
from .quantization import Quantization
from .report import Report
from .retraining import Retraining
from .retraining_report import RetrainingReport
from .run import Run
from .screening import Screening
from .search import Search
from .sources import S3Prefix, SqlQuery, SyncResult
from .task import Task
from .trainability import Trainability
from .weights import LoadedWeights

__version__ = VERSION

_default = Client()

import_dataset = _default.import_dataset
append_dataset = _default.append_dataset
sync_dataset = _default.sync_dataset
list_connections = _default.list_connections
check_connection = _default.check_connection
get_dataset = _default.get_dataset
export_dataset = _default.export_dataset
list_datasets = _default.list_datasets
set_dataset_privacy = _default.set_dataset_privacy
get_dataset_privacy = _default.get_dataset_privacy
lift_dataset_privacy = _default.lift_dataset_privacy
save_feature_view = _default.save_feature_view
get_feature_view = _default.get_feature_view
training_set = _default.training_set
read_features = _default.read_features
save_labeling = _default.save_labeling
get_labeling = _default.get_labeling
analyze_labeling = _default.analyze_labeling
apply_labeling = _default.apply_labeling
save_learner = _default.save_learner
get_learner = _default.get_learner
screen = _default.screen
erase = _default.erase
apply_erasure = _default.apply_erasure
list_erasures = _default.list_erasures
get_erasure = _default.get_erasure
revoke_erasure = _default.revoke_erasure
train = _default.train
auto = _default.auto
evaluate = _default.evaluate
quantize = _default.quantize
model_report = _default.model_report
get_run = _default.get_run
compare_runs = _default.compare_runs
load_weights = _default.load_weights
export_adapter = _default.export_adapter
deploy = _default.deploy
import_model = _default.import_model
export_bundle = _default.export_bundle
import_bundle = _default.import_bundle
copy_model = _default.copy_model
predict = _default.predict
recommend = _default.recommend
report_outcomes = _default.report_outcomes
get_quality = _default.get_quality
retrain = _default.retrain
get_retraining = _default.get_retraining
get_retraining_report = _default.get_retraining_report
stop_retraining = _default.stop_retraining
explain_prediction = _default.explain_prediction
backtest = _default.backtest
get_model = _default.get_model
list_models = _default.list_models
list_versions = _default.list_versions
get_history = _default.get_history
get_aliases = _default.get_aliases
set_alias = _default.set_alias
delete_alias = _default.delete_alias
promote = _default.promote
run_script = _default.run_script
run_notebook = _default.run_notebook
upload_code = _default.upload_code
submit = _default.submit
get_task = _default.get_task
delete = _default.delete
list_trash = _default.list_trash
restore = _default.restore
purge = _default.purge
set_retention = _default.set_retention
remove_retention = _default.remove_retention
list_retention = _default.list_retention
apply_retention = _default.apply_retention
pin = _default.pin
unpin = _default.unpin

__all__ = [
    "AuthenticationError",
    "Backtest",
    "Client",
    "CodeTask",
    "ConflictError",
    "ConversionError",
    "DataWarning",
    "Dataset",
    "Deletion",
    "DeploymentWarning",
    "ErasureReceipt",
    "Evaluation",
    "Explanation",
    "FeatureView",
    "InvalidInputError",
    "LabeledDataset",
    "Labeling",
    "LabelingAnalysis",
    "Learner",
    "LoadedWeights",
    "ModelVersion",
    "NotFoundError",
    "OrleansMlError",
    "OrleansMlWarning",
    "PermissionDeniedError",
    "PredictionMismatchError",
    "PrivacyBudget",
    "Promotion",
    "Quantization",
    "RateLimitError",
    "Report",
    "Retraining",
    "RetrainingReport",
    "Run",
    "S3Prefix",
    "Screening",
    "Search",
    "SqlQuery",
    "SyncResult",
    "Task",
    "TaskFailedError",
    "Trainability",
    "TrainingWarning",
    "UnavailableError",
    "analyze_labeling",
    "append_dataset",
    "apply_erasure",
    "apply_labeling",
    "apply_retention",
    "auto",
    "backtest",
    "check_connection",
    "compare_runs",
    "copy_model",
    "delete",
    "delete_alias",
    "deploy",
    "erase",
    "evaluate",
    "explain_prediction",
    "export_adapter",
    "export_bundle",
    "export_dataset",
    "get_aliases",
    "get_dataset",
    "get_dataset_privacy",
    "get_erasure",
    "get_feature_view",
    "get_history",
    "get_labeling",
    "get_learner",
    "get_model",
    "get_quality",
    "get_retraining",
    "get_retraining_report",
    "get_run",
    "get_task",
    "import_bundle",
    "import_dataset",
    "import_model",
    "lift_dataset_privacy",
    "list_connections",
    "list_datasets",
    "list_erasures",
    "list_models",
    "list_retention",
    "list_trash",
    "list_versions",
    "load_weights",
    "model_report",
    "pin",
    "predict",
    "promote",
    "purge",
    "quantize",
    "read_features",
    "recommend",
    "remove_retention",
    "report_outcomes",
    "restore",
    "retrain",
    "revoke_erasure",
    "run_notebook",
    "run_script",
    "save_feature_view",
    "save_labeling",
    "save_learner",
    "screen",
    "set_alias",
    "set_dataset_privacy",
    "set_retention",
    "stop_retraining",
    "submit",
    "sync_dataset",
    "train",
    "training_set",
    "unpin",
    "upload_code",
]
