namespace OrleansMl.Core.Learners.Versions;

/// <summary>The versions that a partition's keys were learned for. A key keeps its baseline until its next event. Stored as JSON.</summary>
internal sealed class VersionHistory
{
    private const int MaxBaselines = 64;
    private const int MaxWithEffects = 4;

    /// <summary>In the order of their last use, so the current one is last.</summary>
    public List<Baseline> Baselines { get; init; } = [];

    /// <summary>The distinct lists of the terms' names.</summary>
    public List<string[]> Layouts { get; init; } = [];

    /// <summary>For each term whose unit changed, the position from which it has the present one.</summary>
    public Dictionary<string, long> Rescaled { get; init; } = [];

    /// <summary>For each added input, the position before which its absence does not mean a missing value.</summary>
    public Dictionary<string, long> Added { get; init; } = [];

    /// <summary>The negative and the positive class of the keys' log-odds, whichever class a version calls positive.</summary>
    public string[]? Classes { get; set; }

    /// <summary>Whether the keys correct the logarithm of a number, whichever loss a version has.</summary>
    public bool IsLog { get; init; }

    /// <summary>The last version that needed other inputs, for callers that still send those.</summary>
    public Baseline? Fallback { get; set; }

    public DateTimeOffset FallbackUsedAt { get; set; }

    /// <summary>The position at which the current baseline took over.</summary>
    public long ChangedAt { get; set; }

    internal Baseline Current => Baselines[^1];

    internal Baseline? Previous => Baselines is [.., var previous, _] ? previous : null;

    internal int NextId => Baselines.Count == 0 ? 0 : Baselines.Max(each => each.Id) + 1;

    /// <summary>Samples before this position have an input in another unit.</summary>
    internal long SamplesFrom => Rescaled.Values.DefaultIfEmpty().Max();

    /// <summary>Returns the index of a version's terms. A rescaled term counts as another one.</summary>
    public int AddLayout(IEnumerable<string> terms)
    {
        List<string> names = [];
        foreach (var term in terms)
        {
            var name = Rescaled.TryGetValue(term, out var position) ? $"{term}@{position}" : term;

            // An input may be called "offset".
            names.Add(names.Contains(name) ? $"{name}#{names.Count}" : name);
        }

        if (!Layouts.Exists(names.SequenceEqual))
            Layouts.Add([.. names]);
        return Layouts.FindIndex(names.SequenceEqual);
    }

    /// <summary>Returns a baseline, or its successor if it was merged.</summary>
    public Baseline Find(int id) =>
        Baselines.Where(each => each.Id >= id).MinBy(each => each.Id) ?? Current;

    /// <summary>Returns the difference between two baselines; null unless the first led to the second.</summary>
    public VersionShift? Between(int from, int to)
    {
        var shift = new VersionShift();
        for (var at = Find(from); at.Id != to; at = Find(at.Next.Value))
        {
            if (at.Next is null)
                return null;
            shift = shift.Then(at.Shift!);
        }
        return shift;
    }

    /// <param name="effects">The shared estimates of the baseline that is replaced.</param>
    public void MoveTo(Baseline next, VersionShift shift, MixedEffects effects)
    {
        Current.Next = next.Id;
        Current.Shift = shift;
        Current.Effects = effects;
        Baselines.RemoveAll(each => each.Id == next.Id);
        Baselines.Add(next with { Next = null, Shift = null, Effects = null });

        var older = Baselines.SkipLast(MaxWithEffects + 1).ToList();
        foreach (var baseline in older)
            baseline.Effects = null;

        // The first baseline has the keys of earlier releases, which have no samples and so depend on its shift.
        if (Baselines.Count > MaxBaselines)
            Merge(
                older
                    .Where(each => each.Id > 0 && each.Id < NextId - 1)
                    .MinBy(each => (each.Shift!.Outcomes is not null, MeanOf(each.Shift)))!
            );
    }

    private static double MeanOf(VersionShift shift) =>
        Math.Abs(shift.Slopes.Sum(slope => slope.Value * shift.Means[slope.Key]));

    private void Merge(Baseline merged)
    {
        Baselines.Remove(merged);
        foreach (var earlier in Baselines.Where(each => each.Next == merged.Id))
        {
            earlier.Next = merged.Next;
            earlier.Shift = earlier.Shift!.Then(merged.Shift!);
        }
    }
}
