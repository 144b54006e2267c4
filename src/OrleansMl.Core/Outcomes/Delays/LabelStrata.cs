using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>The kinds of outcomes that can have different delays: the frequent classes and the rest, or ranges of a number.</summary>
public sealed record LabelStrata
{
    private const int MaxStrata = 16;
    private const int RowsPerRange = 40;

    /// <summary>Empty for a regression.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>The ascending bounds between the ranges.</summary>
    public double[] Bounds { get; init; } = [];

    internal int Count => Classes.Count + Bounds.Length + 1;

    internal IEnumerable<LabelMeasure> Measures =>
        Classes.Count == 0 ? [new(null)] : Classes.Select(name => new LabelMeasure(name));

    internal static LabelStrata Of(IReadOnlyList<Observation> cases, bool isClassifier)
    {
        if (!isClassifier)
            return new()
            {
                Bounds = FindBounds(
                    cases.Select(each => each.Label?.Number).OfType<double>(),
                    MaxStrata,
                    RowsPerRange
                ),
            };

        // A class that has yet to arrive is known from the predictions.
        Dictionary<string, double> rows = [];
        foreach (var each in cases)
        {
            if (each.Served?.Probabilities is { } classes)
                foreach (var (name, probability) in classes)
                    rows[name] = rows.GetValueOrDefault(name) + probability;
            else if ((each.Label?.Label ?? each.Served?.Label) is { } name)
                rows[name] = rows.GetValueOrDefault(name) + 1;
        }

        return new()
        {
            Classes =
            [
                .. rows.OrderByDescending(each => each.Value)
                    .Take(MaxStrata)
                    .Select(each => each.Key),
            ],
        };
    }

    /// <summary>Returns bounds that divide values into ranges of about equal counts. They lie between the values, so that none is stored.</summary>
    internal static double[] FindBounds(IEnumerable<double> values, int maxRanges, int minRows)
    {
        double[] sorted = [.. values.Order()];
        var ranges = Math.Clamp(sorted.Length / minRows, 1, maxRanges);
        return
        [
            .. Enumerable
                .Range(1, ranges - 1)
                .Select(range => sorted[sorted.Length * range / ranges])
                .Select(value =>
                    value < sorted[^1]
                        ? OrderStatistics.CountAtMost(sorted, value)
                        : OrderStatistics.CountBelow(sorted, value)
                )
                .Where(next => next > 0)
                .Distinct()
                .Select(next => (sorted[next - 1] + sorted[next]) / 2),
        ];
    }

    internal int IndexOf(GroundTruth label)
    {
        if (Classes.Count == 0)
            return IndexOf(label.AsNumber() ?? 0);

        var text = label.AsText() ?? "";
        for (var index = 0; index < Classes.Count; index++)
        {
            if (Classes[index] == text)
                return index;
        }

        return Classes.Count;
    }

    internal int IndexOf(double number) => OrderStatistics.CountBelow(Bounds, number);

    /// <summary>Returns how many outcomes of each stratum have arrived.</summary>
    internal double[] CountArrived(IEnumerable<Observation> cases)
    {
        var counts = new double[Count];
        foreach (var each in cases.Where(each => !each.IsOpen))
            counts[IndexOf(each.Label!.Value)]++;
        return counts;
    }

    /// <summary>Returns how many outcomes of each class the served predictions expect.</summary>
    internal double[] CountExpected(IEnumerable<Observation> cases)
    {
        var counts = new double[Count];
        foreach (var (label, weight) in cases.SelectMany(each => ListClasses(each.Served!)))
            counts[IndexOf(label)] += weight;
        return counts;
    }

    /// <summary>Returns the classes that a prediction expects, with their probabilities.</summary>
    internal static IEnumerable<WeightedLabel> ListClasses(PredictedValue served) =>
        served.Probabilities?.Select(each => new WeightedLabel(new(each.Key, null), each.Value))
        ?? (served.Label is null ? [] : [new(new(served.Label, null), 1)]);
}
