namespace OrleansMl.Federated.Tests.Rounds.Robust;

/// <summary>Naive double-precision reference implementations of the rules, following their papers.</summary>
internal static class PlainRules
{
    public static double[] Mean(IReadOnlyList<float[]> updates) =>
        ByColumn(updates, static column => column.Average());

    public static double[] Median(IReadOnlyList<float[]> updates) =>
        ByColumn(updates, static column => Middle([.. column.Order()]));

    public static double[] TrimmedMean(IReadOnlyList<float[]> updates, decimal share)
    {
        var trimmed = (int)(share * updates.Count);
        return ByColumn(updates, column =>
            column.Order().Skip(trimmed).SkipLast(trimmed).Average()
        );
    }

    public static double[] MultiKrum(IReadOnlyList<float[]> updates, int byzantine, int keep) =>
        Mean([.. BySize(updates).OrderBy(update => Score(update, updates, byzantine)).Take(keep)]);

    public static double[] Bulyan(IReadOnlyList<float[]> updates, int byzantine)
    {
        var left = BySize(updates).ToList();
        var chosen = new List<float[]>();
        while (chosen.Count < updates.Count - (2 * byzantine))
        {
            var best = left.MinBy(update => Score(update, left, byzantine))!;
            left.Remove(best);
            chosen.Add(best);
        }
        return ByColumn(chosen, column =>
        {
            var median = Middle([.. column.Order()]);
            return column
                .OrderBy(value => Math.Abs(value - median))
                .ThenBy(static value => value)
                .Take(chosen.Count - (2 * byzantine))
                .Average();
        });
    }

    /// <summary>Weiszfeld's steps on the point itself.</summary>
    public static double[] GeometricMedian(IReadOnlyList<float[]> updates)
    {
        var point = Median(updates);
        for (var step = 0; step < 20_000; step++)
        {
            var weights = updates.Select(u => 1 / Math.Max(1e-12, Distance(u, point))).ToArray();
            var sum = weights.Sum();
            point =
            [
                .. point.Select((_, i) => updates.Zip(weights, (u, w) => u[i] * w).Sum() / sum),
            ];
        }
        return point;
    }

    public static double SumOfDistances(IReadOnlyList<float[]> updates, double[] point) =>
        updates.Sum(update => Distance(update, point));

    public static double Distance(float[] update, double[] point) =>
        Distance([.. update.Select(static value => (double)value)], point);

    public static double Distance(double[] a, double[] b) =>
        Math.Sqrt(a.Zip(b, static (x, y) => (x - y) * (x - y)).Sum());

    /// <summary>Krum's: the squared distances to the n − f − 2 nearest others, or to the nearest when that is none.</summary>
    public static double Score(float[] update, IReadOnlyList<float[]> updates, int byzantine) =>
        updates
            .Where(other => !ReferenceEquals(other, update))
            .Select(other =>
                update.Zip(other, static (x, y) => ((double)x - y) * ((double)x - y)).Sum()
            )
            .Order()
            .Take(Math.Max(1, updates.Count - byzantine - 2))
            .Sum();

    /// <summary>Smaller ones first: they win a tie.</summary>
    private static IOrderedEnumerable<float[]> BySize(IReadOnlyList<float[]> updates) =>
        updates.OrderBy(static update => update.Sum(static value => (double)value * value));

    private static double Middle(double[] sorted) =>
        (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;

    private static double[] ByColumn(
        IReadOnlyList<float[]> updates,
        Func<double[], double> combine
    ) =>
        [
            .. Enumerable
                .Range(0, updates[0].Length)
                .Select(i => combine([.. updates.Select(update => (double)update[i])])),
        ];
}
