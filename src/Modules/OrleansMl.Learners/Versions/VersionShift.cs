using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Outliers;

namespace OrleansMl.Learners.Versions;

/// <summary>
/// How two versions differ over all keys of a partition: a correction c becomes <see cref="Kept"/>·c − <see cref="Slopes"/>·terms. It
/// carries the keys whose samples the new version cannot score. Stored as JSON.
/// </summary>
internal sealed record VersionShift
{
    /// <summary>By the term's name, in raw units.</summary>
    public Dictionary<string, double> Slopes { get; init; } = [];

    /// <summary>The values for terms that a key does not have.</summary>
    public Dictionary<string, double> Means { get; init; } = [];

    /// <summary>The fraction of a correction that the new version has not learned itself.</summary>
    public double Kept { get; init; } = 1;

    /// <summary>The number of events behind the estimate; null if the versions were compared directly, which involves no noise.</summary>
    public int? Outcomes { get; init; }

    public static VersionShift Fit(
        string[] names,
        IReadOnlyList<ShiftRow> observed,
        bool isFromOutcomes
    )
    {
        var isOutlier = RobustRange.FindOutliers([
            .. observed.Select(double[] (row) => [.. row.Terms, isFromOutcomes ? row.Excess : 0]),
        ]);
        var plausible = observed.Where((_, i) => !isOutlier[i]).ToList();
        if (plausible.Count == 0)
            return new() { Outcomes = 0 };

        var means = names
            .Select(
                (_, j) =>
                    plausible
                        .Select(row => row.Terms[j])
                        .Where(double.IsFinite)
                        .DefaultIfEmpty()
                        .Average()
            )
            .ToArray();
        var population = KeySums.Create(names.Length + 1);
        List<(double[], double, double)> rows = [];
        foreach (var row in plausible)
        {
            double[] terms =
            [
                .. row.Terms.Select((term, j) => double.IsFinite(term) ? term : means[j]),
                row.Correction,
            ];
            KeySums.Add(population, terms, row.Weight, response: 0);
            rows.Add((terms, row.Excess, row.Weight));
        }

        var weights = RidgeFit.Of(rows, population).Weights;
        return new()
        {
            Slopes = names.Zip(weights).ToDictionary(),
            Means = names.Zip(means).ToDictionary(),
            Kept = 1 - weights[^1],
            Outcomes = isFromOutcomes ? observed.Count : null,
        };
    }

    /// <summary>Combines this shift with the one that followed it.</summary>
    public VersionShift Then(VersionShift next)
    {
        var factor = next.Kept + next.Slopes.GetValueOrDefault(CorrectionTerms.SharedName);
        return new()
        {
            Slopes = Slopes
                .Keys.Union(next.Slopes.Keys)
                .ToDictionary(
                    name => name,
                    name =>
                        (factor * Slopes.GetValueOrDefault(name))
                        + next.Slopes.GetValueOrDefault(name)
                ),
            Means = Means.UnionBy(next.Means, mean => mean.Key).ToDictionary(),
            Kept = Kept * next.Kept,
            Outcomes = new[] { Outcomes, next.Outcomes }.Where(count => count > 0).Min(),
        };
    }
}
