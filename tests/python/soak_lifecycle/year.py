"""Takes the subjects through the weeks. One that cannot complete a step drops out, and the others continue."""

import random
import signal
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from .api import Api, StepError, new_id
from .cluster import Cluster
from .forecast import SERIES
from .subject import Subject
from .world import CUSTOMERS


class Year:
    def __init__(self, cluster: Cluster, administrator: Api, subjects: list[Subject], seed: int) -> None:
        self._cluster = cluster
        self._administrator = administrator
        self._subjects = subjects
        self._random = random.Random(seed)
        self._backup: list[Subject] = []
        self._erased: list[str] = []
        self._erased_before_backup = 0
        self._cluster_steps: dict[str, Callable[[], None]] = {
            "restart": lambda: self._restart(signal.SIGTERM),
            "kill": lambda: self._restart(signal.SIGKILL),
            "erase": self._erase,
            "backup": self._back_up,
            "restore": self._restore,
        }

    def run(self, weeks: list[list[str]]) -> None:
        self._for_each("start", start)
        for number, steps in enumerate(weeks, 1):
            print(f"week {number}: {', '.join(steps) or 'undisturbed'}")
            self._for_each(f"week {number}", pass_week)
            for step in steps:
                if not self._subjects:
                    return
                self._take(f"week {number}, {step}", step)

    def _take(self, title: str, step: str) -> None:
        if step in self._cluster_steps:
            self._cluster_steps[step]()

        def take(subject: Subject) -> None:
            if action := getattr(subject, f"on_{step}", None):
                action()
            subject.conclude()

        self._for_each(title, take)

    def _for_each(self, title: str, action: Callable[[Subject], None]) -> None:
        def completes(subject: Subject) -> bool:
            subject.verdict.begin(title)
            subject.api.log(f"== {title}")
            try:
                action(subject)
            except StepError as error:
                subject.verdict.fail(f"cannot continue: {error}")
                return False
            return True

        with ThreadPoolExecutor() as pool:
            completed = list(pool.map(completes, self._subjects))
        self._subjects = [subject for subject, is_complete in zip(self._subjects, completed) if is_complete]

    def _restart(self, stop: signal.Signals) -> None:
        self._cluster.restart(self._random.randrange(len(self._cluster.urls)), stop)

    def _erase(self) -> None:
        customer = self._random.choice([name for name in CUSTOMERS[:SERIES] if name not in self._erased])
        self._erased.append(customer)
        self._apply_erasure(customer, columns=["Customer"], values=[customer])

    def _apply_erasure(self, customer: str, **request: object) -> None:
        receipt = self._administrator.post(
            "erasures", {"id": new_id(), "retrain": True, "deleteModels": True, **request}
        )
        self._administrator.finish(f"work/{receipt['id']}")
        for subject in self._subjects:
            subject.forget(customer)

    def _back_up(self) -> None:
        self._cluster.back_up()
        self._backup = [subject.copy() for subject in self._subjects]
        self._erased_before_backup = len(self._erased)

    def _restore(self) -> None:
        """The worlds and references return to the time of the backup. Later erasures are applied again."""
        erasures = list(zip(self._erased, self._administrator.get("erasures"), strict=True))
        self._cluster.restore()
        remaining = {subject.name for subject in self._subjects}
        self._subjects = [subject.copy() for subject in self._backup if subject.name in remaining]
        for customer, record in erasures[self._erased_before_backup :]:
            self._apply_erasure(customer, record=record)


def start(subject: Subject) -> None:
    subject.start()
    subject.check()


def pass_week(subject: Subject) -> None:
    """Every step repairs its own disturbance, so a week's ordinary data must never cause a warning."""
    subject.pass_week()
    subject.check()
    subject.verdict.require_silence()
