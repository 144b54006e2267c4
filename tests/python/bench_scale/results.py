"""Collects and prints the measurements and the goals."""

from dataclasses import asdict, dataclass, field

import pandas as pd

from .meter import Cost


@dataclass
class Results:
    measurements: list[dict] = field(default_factory=list)
    goals: list[dict] = field(default_factory=list)

    def add(self, part: str, job: str, rows: int, cost: Cost, **more) -> None:
        self.measurements.append({"part": part, "job": job, "rows": rows} | asdict(cost) | more)
        print(f"{part}: {job}, {rows:,} rows: {cost.cpu:.2f} CPU seconds in {cost.elapsed:.2f} s", flush=True)

    def at_most(self, goal: str, value: float, limit: float) -> None:
        self.goals.append({"goal": goal, "value": value, "limit": f"at most {limit:g}", "met": value <= limit})

    def at_least(self, goal: str, value: float, limit: float) -> None:
        self.goals.append({"goal": goal, "value": value, "limit": f"at least {limit:g}", "met": value >= limit})

    def show(self) -> None:
        for part in dict.fromkeys(each["part"] for each in self.measurements):
            table = pd.DataFrame(each for each in self.measurements if each["part"] == part).drop(columns="part")
            if "silos" in table:
                table["cpu_by_silo"] = [" ".join(f"{cpu:.1f}" for cpu in each) for each in table.cpu_by_silo]
            else:
                table = table.drop(columns=["cpu_by_silo", "overlap", "database_cpu"])
            print(f"\n{part}\n{table.round(3).to_string(index=False, na_rep='')}")
        if self.goals:
            print(f"\n{pd.DataFrame(self.goals).round(2).to_string(index=False)}")
