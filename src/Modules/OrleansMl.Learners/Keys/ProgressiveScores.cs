using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Learners.Keys;

/// <summary>The losses of events that were scored before they were learned, summed by the age of their keys. Stored as JSON.</summary>
internal sealed class ProgressiveScores
{
    private static readonly (long From, string Name)[] Ages =
    [
        (0, "0"),
        (1, "1-4"),
        (5, "5-19"),
        (20, "20-99"),
        (100, "100+"),
    ];

    public long[] Events { get; init; } = new long[Ages.Length];

    public double[] Shared { get; init; } = new double[Ages.Length];

    public double[] PerKey { get; init; } = new double[Ages.Length];

    /// <summary>Combines the partitions' sums: all events first, then each age that occurred.</summary>
    public static List<AgeScore> Combine(
        IReadOnlyList<ProgressiveScores> parts,
        LearnerMetric metric
    )
    {
        var all = Enumerable.Range(0, Ages.Length).ToArray();
        return
        [
            .. all.Select(age => Of(Ages[age].Name, [age]))
                .Prepend(Of("all", all))
                .Where(score => score.Events > 0),
        ];

        AgeScore Of(string name, int[] ages)
        {
            var events = parts.Sum(part => ages.Sum(age => part.Events[age]));
            return new()
            {
                Age = name,
                Events = events,
                Shared = Compute(part => part.Shared),
                PerKey = Compute(part => part.PerKey),
            };

            double Compute(Func<ProgressiveScores, double[]> losses) =>
                metric.Compute(parts.Sum(part => ages.Sum(age => losses(part)[age])), events);
        }
    }

    /// <summary>Counts an event, and returns how much the key's correction reduced its loss.</summary>
    public double Add(
        long age,
        double actual,
        double shared,
        double predicted,
        LearnerMetric metric
    )
    {
        var index = Ages.Length - 1;
        while (age < Ages[index].From)
            index--;

        var before = metric.LossOf(actual, shared);
        var after = metric.LossOf(actual, predicted);
        Events[index]++;
        Shared[index] += before;
        PerKey[index] += after;
        return before - after;
    }
}
