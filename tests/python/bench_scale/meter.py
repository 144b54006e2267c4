"""Samples the CPU time, memory and writes of silos and their workers. Needs Linux."""

import contextlib
import itertools
import os
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

TICKS = os.sysconf("SC_CLK_TCK")
MIB = 2**20
SAMPLE_SECONDS = 0.125
INTERVAL_SECONDS = 0.5
WORKING_CORES = 0.1
QUIET_SECONDS = 0.5
QUIET_INTERVALS = 2
MAX_SETTLING_SECONDS = 600
IDLE_SECONDS = 4


@dataclass(frozen=True)
class Reading:
    silo_cpu: float = 0
    worker_cpu: float = 0
    written: int = 0
    silo_memory: int = 0
    worker_memory: int = 0
    compiling: float = 0

    @property
    def cpu(self) -> float:
        return self.silo_cpu + self.worker_cpu


Sample = tuple[float, list[Reading]]


@dataclass(frozen=True)
class Cost:
    """CPU times are in seconds, without the idle cost and without the silos' background compilation."""

    cpu: float
    worker_cpu: float
    cpu_by_silo: list[float]
    elapsed: float
    overlap: float
    """Of the time in which a silo worked, the fraction in which at least two did."""
    silo_mib: float
    worker_mib: float
    written_mib: float
    background_cpu: float
    """What the job started but did not wait for, such as a new model version's report."""
    compiling_cpu: float
    database_cpu: float
    client_cpu: float
    """That of `oml`, and of this process with its sampling."""


def read_stat(folder: Path) -> list[str]:
    """The fields of a `stat` file, from the state on."""
    return (folder / "stat").read_text().rpartition(")")[2].split()


def read_number(file: Path, name: str) -> int:
    return next((int(line.split()[1]) for line in file.read_text().splitlines() if line.startswith(name)), 0)


def seconds_of(ticks: list[str]) -> float:
    return sum(map(int, ticks)) / TICKS


class Probe:
    """Reads a silo or a database, with its child processes. After its death, it repeats the last reading."""

    def __init__(self, process: int) -> None:
        self._folder = Path(f"/proc/{process}")
        self._compiling: dict[str, float] = {}
        self._is_worker: dict[str, bool] = {}
        self._last = Reading()

    def read(self) -> Reading:
        with contextlib.suppress(OSError):
            workers = self._list_workers()
            own = read_stat(self._folder)
            compiling = self._read_compiling()
            self._last = Reading(
                compiling=compiling,
                silo_cpu=seconds_of(own[11:13]) - compiling,
                worker_cpu=seconds_of(own[13:15]) + sum(seconds_of(read_stat(each)[11:15]) for each in workers),
                written=sum(read_number(each / "io", "write_bytes") for each in [self._folder, *workers]),
                silo_memory=1024 * read_number(self._folder / "status", "RssAnon"),
                worker_memory=1024 * sum(read_number(each / "status", "RssAnon") for each in workers),
            )
        return self._last

    def _list_workers(self) -> list[Path]:
        known, self._is_worker = self._is_worker, {}
        for name in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                is_worker = known[name] if name in known else read_stat(Path("/proc", name))[1] == self._folder.name
                self._is_worker[name] = is_worker
        return [Path("/proc", name) for name, is_worker in self._is_worker.items() if is_worker]

    def _read_compiling(self) -> float:
        """The compiler's thread ends after some idle seconds, so its last sample is its total."""
        for name in os.listdir(self._folder / "task"):
            thread = self._folder / "task" / name
            with contextlib.suppress(OSError):
                if (thread / "comm").read_text().startswith(".NET Tiered"):
                    self._compiling[name] = seconds_of(read_stat(thread)[11:13])
        return sum(self._compiling.values())


class Meter:
    def __init__(self, processes: list[int], database: int | None = None, period: float = SAMPLE_SECONDS) -> None:
        self._database = Probe(database) if database else None
        self._period = period
        self._probes = [Probe(process) for process in processes]
        self._idle_cores = 0.0

    def measure_idle(self) -> None:
        self._settle()
        self._idle_cores = 0
        samples = self._sample(lambda: time.sleep(IDLE_SECONDS))
        self._idle_cores = sum(self._cpu_by_silo(samples[0], samples[-1])) / IDLE_SECONDS / len(self._probes)

    def measure(self, job: Callable[[], object], on_progress: Callable[[float], None] | None = None) -> Cost:
        """Runs a job, and waits until the silos are quiet. `on_progress` receives the CPU time so far."""
        database, client = self._read_database(), sum(os.times()[:4])
        samples = self._sample(job, on_progress)
        database, client = self._read_database() - database, sum(os.times()[:4]) - client
        (began, first), (ended, last) = samples[0], samples[-1]
        settled = self._settle()

        by_silo = self._cpu_by_silo(samples[0], samples[-1])
        working = [
            sum(cpu > WORKING_CORES * (end[0] - start[0]) for cpu in self._cpu_by_silo(start, end))
            for start, end in itertools.pairwise(samples[:: round(INTERVAL_SECONDS / self._period)])
        ]
        readings = [reading for _, each in samples for reading in each]
        return Cost(
            cpu=sum(by_silo),
            worker_cpu=sum(each.worker_cpu for each in last) - sum(each.worker_cpu for each in first),
            cpu_by_silo=by_silo,
            elapsed=ended - began,
            overlap=sum(count > 1 for count in working) / max(1, sum(count > 0 for count in working)),
            silo_mib=max(each.silo_memory for each in readings) / MIB,
            worker_mib=max(each.worker_memory for each in readings) / MIB,
            written_mib=(sum(each.written for each in last) - sum(each.written for each in first)) / MIB,
            background_cpu=sum(self._cpu_by_silo(samples[-1], settled)),
            compiling_cpu=self._compiling(samples[0], samples[-1]),
            database_cpu=database,
            client_cpu=client,
        )

    def _read_database(self) -> float:
        return self._database.read().cpu if self._database else 0

    @staticmethod
    def _compiling(start: Sample, end: Sample) -> float:
        return sum(after.compiling - before.compiling for before, after in zip(start[1], end[1], strict=True))

    def _read(self) -> Sample:
        return time.monotonic(), [probe.read() for probe in self._probes]

    def _cpu_by_silo(self, start: Sample, end: Sample) -> list[float]:
        idle = self._idle_cores * (end[0] - start[0])
        return [max(0, after.cpu - before.cpu - idle) for before, after in zip(start[1], end[1], strict=True)]

    def _sample(self, job: Callable[[], object], on_progress: Callable[[float], None] | None = None) -> list[Sample]:
        samples, ended = [self._read()], threading.Event()

        def keep_sampling() -> None:
            while not ended.wait(self._period):
                samples.append(self._read())
                if on_progress:
                    on_progress(sum(self._cpu_by_silo(samples[0], samples[-1])))

        sampler = threading.Thread(target=keep_sampling)
        sampler.start()
        try:
            job()
        finally:
            ended.set()
            sampler.join()
        return [*samples, self._read()]

    def _settle(self) -> Sample:
        deadline, quiet = time.monotonic() + MAX_SETTLING_SECONDS, 0
        while quiet < QUIET_INTERVALS and time.monotonic() < deadline:
            database = self._read_database()
            first, *_, last = self._sample(lambda: time.sleep(QUIET_SECONDS))
            used = [*self._cpu_by_silo(first, last), self._compiling(first, last), self._read_database() - database]
            is_quiet = max(used) < WORKING_CORES * QUIET_SECONDS
            quiet = quiet + 1 if is_quiet else 0
        return self._read()
