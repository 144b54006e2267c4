namespace OrleansMl.Core.Learners;

/// <summary>The layout of a key's sums: the lower triangle of XᵀWX, then XᵀWy, then the averages of its errors. The first is the total weight.</summary>
internal static class KeySums
{
    public static double[] Create(int terms) =>
        new double[Triangle(terms) + terms + SerialCorrelation.Averages];

    public static int Triangle(int terms) => terms * (terms + 1) / 2;

    public static int Cell(int row, int column) =>
        Triangle(Math.Max(row, column)) + Math.Min(row, column);

    public static Span<double> Averages(double[] sums) => sums.AsSpan(^SerialCorrelation.Averages);

    public static double Mean(double[] sums, int term) =>
        sums[0] > 0 ? sums[Triangle(term)] / sums[0] : 0;

    public static double Deviation(double[] sums, int term) =>
        sums[0] > 0
            ? Math.Sqrt(
                Math.Max(0, (sums[Cell(term, term)] / sums[0]) - Math.Pow(Mean(sums, term), 2))
            )
            : 0;

    public static void Add(
        double[] sums,
        ReadOnlySpan<double> terms,
        double weight,
        double response,
        double retention = 1
    )
    {
        var at = 0;
        for (var j = 0; j < terms.Length; j++)
        {
            var weighted = weight * terms[j];
            for (var k = 0; k <= j; k++, at++)
                sums[at] = (retention * sums[at]) + (weighted * terms[k]);
        }
        for (var j = 0; j < terms.Length; j++, at++)
            sums[at] = (retention * sums[at]) + (response * terms[j]);
    }

    /// <summary>Multiplies the weights of all events.</summary>
    public static void Fade(double[] sums, double factor)
    {
        foreach (ref var sum in sums.AsSpan(..^SerialCorrelation.Averages))
            sum *= factor;
    }

    /// <summary>Removes the evidence on the offset and keeps that on the slopes, by centering the sums.</summary>
    public static void ForgetLevel(double[] sums, int terms)
    {
        var means = Enumerable.Range(0, terms).Select(term => Mean(sums, term)).ToArray();
        Add(sums, means, -sums[0], -sums[Triangle(terms)]);
        Averages(sums).Clear();
    }
}
