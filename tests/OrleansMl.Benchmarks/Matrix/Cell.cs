namespace OrleansMl.Benchmarks.Matrix;

/// <summary>The CPU microseconds per call of one operation, size, interface and database, in each round.</summary>
internal sealed record Cell(
    string Database,
    string Operation,
    int Rows,
    string Interface,
    bool ReadsState,
    List<double> Small,
    List<double> Large
)
{
    public const double MaxGrowth = 1.5;

    public string Name => $"{Database}: {Operation}, {Rows}, {Interface}";

    public double Cost => BenchRow.Median(Small);

    /// <summary>The cost with the large state over that with the small one.</summary>
    public double Growth => BenchRow.Median([.. Large.Zip(Small, (large, small) => large / small)]);

    public bool Grows => !ReadsState && Growth > MaxGrowth;
}
