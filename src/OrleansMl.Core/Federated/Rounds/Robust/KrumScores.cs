namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// Krum's scores (Blanchard et al. 2017, arXiv 1703.02757, section 4): an update's is the sum of the squared distances to its
/// n − f − 2 nearest others, among n of which f may be arbitrary. The smallest is the best. Not thread-safe.
/// </summary>
/// <remarks>Equal scores go to the smaller update: two that are each other's nearest have the same one when n is 2f + 3 and f is 0.</remarks>
internal sealed class KrumScores
{
    private readonly int _byzantine;

    /// <summary>By place in <see cref="GramMatrix.Order"/>, so that equal scores don't depend on who was first.</summary>
    private readonly List<Candidate> _candidates;

    /// <summary>Sorts each update's distances to the others.</summary>
    /// <param name="gram">The updates' products.</param>
    /// <param name="byzantine">Updates that may be arbitrary.</param>
    public KrumScores(GramMatrix gram, int byzantine)
    {
        _byzantine = byzantine;
        _candidates = [.. gram.Order.Select(update => new Candidate(gram, update))];
    }

    /// <summary>The updates with the best scores, the best first.</summary>
    /// <param name="keep">How many.</param>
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

    /// <summary>Takes the best update out, after which the others are scored without it.</summary>
    public int TakeBest()
    {
        var neighbours = Neighbours;
        var best = _candidates.MinBy(candidate => candidate.Score(neighbours))!;
        _candidates.Remove(best);
        foreach (var candidate in _candidates)
            candidate.Forget(best.Update);
        return best.Update;
    }

    // Bulyan takes out so many that the formula ends at f − 1 neighbours: none for one arbitrary update, and then all would be alike.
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
            // From the smallest up: the same bits for the same distances.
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
