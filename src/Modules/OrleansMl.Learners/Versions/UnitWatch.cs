using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Versions;

/// <summary>Finds inputs that arrive in another unit since a change of the version, as with cents instead of dollars. Not thread-safe.</summary>
/// <param name="before">The shared estimates of the previous version, whose terms are <paramref name="from"/>.</param>
internal sealed class UnitWatch(MixedEffects before, string[] from, string[] to)
{
    private const int Window = 24;
    private const int MinKeys = 3;
    private const double MaxGrowth = 4;
    private const double MaxShrinkage = 8;

    private readonly List<(string Key, long Position, double[] Terms)> _rows = [];

    /// <summary>Returns the rescaled terms, each with the position of the first event that showed it.</summary>
    public List<(int Term, long Position)> Add(string key, long position, double[] terms)
    {
        _rows.Add((key, position, terms));
        if (_rows.Count < Window)
            return [];

        List<(int, long)> rescaled =
            before.Events < Window
            || _rows.DistinctBy(row => row.Key).Take(MinKeys).Count() < MinKeys
                ? []
                :
                [
                    .. Enumerable
                        .Range(0, to.Length)
                        .Skip(CorrectionTerms.Fixed)
                        .Where(IsRescaled)
                        .Select(term => (term, _rows[0].Position)),
                ];
        _rows.Clear();
        return rescaled;
    }

    // Counts distinct values, so that sentinel values and constant attributes are not taken for a unit.
    private bool IsRescaled(int term)
    {
        var place = Array.IndexOf(from, to[term]);
        var values = _rows
            .Select(row => row.Terms[term])
            .Where(double.IsFinite)
            .Distinct()
            .ToList();
        if (place < 0 || values.Count < Window / 2)
            return false;

        var deviation = Math.Sqrt(before.Variances[place]);

        // The deviation of a skewed amount is far larger than its usual values.
        var size = values.Min() < 0 && values.Max() > 0 ? deviation : Math.Abs(before.Means[place]);
        return 2
                * values.Count(value =>
                    Math.Abs(value - before.Means[place]) > MaxGrowth * deviation
                )
                > values.Count
            || MaxShrinkage * values.Max(Math.Abs) < size;
    }
}
