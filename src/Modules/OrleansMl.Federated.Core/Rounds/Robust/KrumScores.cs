namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Computes Krum scores (Blanchard et al. 2017, arXiv 1703.02757, section 4): the sum of an update's squared distances to its n − f − 2 nearest
/// neighbors, where f of n may be Byzantine. Lower is better. Not thread-safe.
/// </summary>
/// <remarks>Ties go to the smaller update. Mutual nearest neighbors tie when n is 2f + 3 and f is 0.</remarks>
internal sealed class KrumScores
{
    private readonly int _byzantine;

    /// <summary>Kept in <see cref="GramMatrix.Order"/>, so that ties do not depend on arrival order.</summary>
    private readonly List<Candidate> _candidates;

    /// <summary>Sorts each update's distances to the others.</summary>
    /// <param name="byzantine">The number of Byzantine updates tolerated.</param>
    public KrumScores(GramMatrix gram, int byzantine)
    {
        _byzantine = byzantine;
        _candidates = [.. gram.Order.Select(update => new Candidate(gram, update))];
    }

    /// <summary>Returns the best-scoring updates, best first.</summary>
    public int[] Best(int keep)
    {
        var neighbours = Neighbours;
        // OrderBy is stable: equal scores stay in the updates' order.
        return
        [
            .. _candidates
                .OrderBy(candidate => candidate.Score(neighbours))
                .Take(keep)
                .Select(static candidate => candidate.Update),
        ];
    }

    /// <summary>Removes and returns the best update. Later scores exclude it.</summary>
    public int TakeBest()
    {
        var neighbours = Neighbours;
        var best = _candidates.MinBy(candidate => candidate.Score(neighbours))!;
        _candidates.Remove(best);
        foreach (var candidate in _candidates)
            candidate.Forget(best.Update);
        return best.Update;
    }

    // Bulyan removes so many updates that the formula reaches f − 1 neighbors. For f = 1 that is none, and all scores would tie.
    private int Neighbours =>
        Math.Min(_candidates.Count - 1, Math.Max(1, _candidates.Count - _byzantine - 2));

    private sealed class Candidate
    {
        private readonly double[] _distances;
        private readonly int[] _others;
        private int _count;

        public Candidate(GramMatrix gram, int update)
        {
            Update = update;
            _count = gram.Count - 1;
            _others = [.. Enumerable.Range(0, gram.Count).Where(other => other != update)];
            _distances = [.. _others.Select(other => gram.SquaredDistance(update, other))];
            Array.Sort(_distances, _others);
        }

        public int Update { get; }

        public double Score(int neighbours)
        {
            // Sum in ascending order, so that equal distances give bit-identical scores.
            var score = 0.0;
            foreach (var distance in _distances.AsSpan(0, neighbours))
                score += distance;
            return score;
        }

        public void Forget(int other)
        {
            var place = _others.AsSpan(0, _count).IndexOf(other);
            _count--;
            _others.AsSpan(place + 1, _count - place).CopyTo(_others.AsSpan(place));
            _distances.AsSpan(place + 1, _count - place).CopyTo(_distances.AsSpan(place));
        }
    }
}
