"""The recommender's formulas and its evaluation in NumPy. A table of events has the columns user, item and time."""

import numpy as np
import pandas as pd
import scipy.sparse

CUTOFF = 10
DISCOUNTS = 1 / np.log2(np.arange(CUTOFF) + 2)
MASK = 2**64 - 1


def count(events, items, half_life):
    """Returns each item's three popularities, and its 100 highest similarities. Items are numbers below `items`."""
    first = events.sort_values(["user", "time"]).drop_duplicates(["user", "item"])
    user, item, age = first.user.to_numpy(), first.item.to_numpy(), events.time.max() - first.time.to_numpy()
    scales = (np.inf, half_life, half_life / 10)
    popularity = np.stack([np.bincount(item, 2 ** (-age / scale), items) for scale in scales], axis=1)

    pairs = np.zeros((items, items))
    for distance in range(1, 51):
        same = user[distance:] == user[:-distance]
        np.add.at(pairs, (item[:-distance][same], item[distance:][same]), distance**-0.5)
    similarity = (pairs + pairs.T / 2) / np.sqrt(np.outer(popularity[:, 0] + 5, popularity[:, 0] + 5))
    np.put_along_axis(similarity, np.argsort(-similarity, kind="stable")[:, 100:], 0, axis=1)
    return popularity, similarity


def score(popularity, similarity, weights, history):
    """Scores all items for a history of known items."""
    terms = np.log(0.1 + popularity)
    if history.empty:
        return terms[:, 1]

    ages = history.time.rank(method="dense", ascending=False) - 1
    own = ages.groupby(history.item).agg(["min", "size"]).sort_values("min", kind="stable")
    newest = own[:200]
    similar = sum(
        weight * np.log1p(100 * np.average(similarity[newest.index], axis=0, weights=by_age))
        for weight, by_age in zip(weights[3:5], (2 ** -newest["min"], (1 + newest["min"]) ** -0.5), strict=True)
    ).clip(0)
    similar[own.index] = weights[5] + weights[6] * np.log(own["size"]) + weights[7] / (1 + own["min"])
    return terms @ weights[:3] + similar


def sample_key(time):
    """SplitMix64 of a double's bits, by which the product samples a user's queries."""
    z = (int(np.float64(time).view(np.uint64)) + 0x9E3779B97F4A7C15) & MASK
    z = ((z ^ z >> 30) * 0xBF58476D1CE4E5B9) & MASK
    z = ((z ^ z >> 27) * 0x94D049BB133111EB) & MASK
    return z ^ z >> 31


def split(events):
    """Returns the first time of the newest tenth, with at most 20 events per user and item."""
    times = np.sort(events.sort_values("time").groupby(["user", "item"]).head(20).time)
    return times[int(0.9 * len(times))]


def list_queries(events, since):
    """Returns the earlier events and the wanted items for at most 20 times of each user."""
    queries = []
    for _, own in events[events.user.isin(events.user[events.time >= since])].groupby("user"):
        for time in sorted(own.time[own.time >= since].unique(), key=sample_key)[:20]:
            queries.append((own[own.time < time], own.item[own.time == time].to_numpy()))
    return queries


def ndcg(scores, wanted):
    best = np.argsort(-scores, kind="stable")[:CUTOFF]
    return np.isin(best, wanted) @ DISCOUNTS / DISCOUNTS[: len(wanted)].sum()


def evaluate(scorer, queries):
    """Returns NDCG@10 with the user's own items shown and hidden, and that of the items that are new to the user."""
    rows = []
    for history, wanted in queries:
        scores = scorer(history)
        unseen = scores.copy()
        unseen[history.item] = -np.inf
        new = np.setdiff1d(wanted, history.item)
        rows.append((ndcg(scores, wanted), ndcg(unseen, wanted), ndcg(unseen, new) if len(new) else np.nan))
    return pd.DataFrame(rows, columns=["shown", "hidden", "new"]).mean()


def to_matrix(events, items):
    users = pd.factorize(events.user)[0]
    matrix = scipy.sparse.csr_matrix((np.ones(len(events)), (users, events.item)), (users.max() + 1, items))
    return matrix.sign()
