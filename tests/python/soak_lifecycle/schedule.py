"""What the team does in which week."""

import random

# Each year has all of these. The steps of one episode happen in one week, since their order is what does harm.
EPISODES = [
    ("expire", "retrain", "rollback"),
    ("refresh",),
    ("late",),
    ("correct",),
    ("sentinel",),
    ("few_rows",),
    ("wrong_labels",),
    ("mistake",),
    ("replace",),
    ("canary",),
    ("bad_canary",),
    ("change_class",),
    ("reconfigure",),
    ("erase",),
    ("restart",),
    ("kill",),
]
STEPS = [*(step for episode in EPISODES for step in episode), "backup", "restore"]
# These take a minute or use up customers, so a year has each only once.
RARE_STEPS = {"expire", "erase", "restart", "kill", "backup", "restore"}
WEEKS_PER_QUARTER = 13
WEEKS_PER_EXTRA_STEP = 6
MAX_LOST_WEEKS = 6
MIN_WEEKS = 3


def plan(seed: int, weeks: int) -> list[list[str]]:
    """Returns each week's steps. The last week has none, so that it shows what the others left behind."""
    generator = random.Random(seed)
    common = [(step,) for step in STEPS if step not in RARE_STEPS]
    episodes = EPISODES + generator.choices(common, k=weeks // WEEKS_PER_EXTRA_STEP)
    episodes += [("retrain",), ("change_class",)] * (weeks // (2 * WEEKS_PER_QUARTER))
    generator.shuffle(episodes)

    year: list[list[str]] = [[] for _ in range(weeks)]
    for episode in episodes:
        year[generator.randrange(weeks - 1)] += episode

    backup = generator.randrange(weeks - 2)
    year[backup].append("backup")
    year[min(backup + generator.randint(1, MAX_LOST_WEEKS), weeks - 2)].append("restore")
    return year
