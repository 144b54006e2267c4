namespace OrleansMl.Core.Averaging;

/// <summary>Aggregate statistics of a round's updates.</summary>
/// <param name="Round">The round number, starting at 1.</param>
/// <param name="Updates">The number of accepted updates, at least 1.</param>
/// <param name="Population">The number of eligible devices; SCAFFOLD's N.</param>
/// <param name="A">The sum of <see cref="Contribution.A"/>.</param>
/// <param name="B">The sum of <see cref="Contribution.B"/>.</param>
[GenerateSerializer, Immutable]
[Alias("oml.RoundTotals")]
public sealed record RoundTotals(
    [property: Id(0)] int Round,
    [property: Id(1)] int Updates,
    [property: Id(2)] long Population,
    [property: Id(3)] double A,
    [property: Id(4)] double B
)
{
    /// <summary>The number of successful training rounds, including this one.</summary>
    [Id(5)]
    public int Step { get; init; } = 1;

    /// <summary>Whether this is the job's last training round according to <c>stop.rounds</c>.</summary>
    [Id(6)]
    public bool IsLast { get; init; }

    /// <summary>Returns the number of rounds like this one in which every device could take part once.</summary>
    public double RoundsPerPass() => Math.Max(1, (double)Population / Updates);
}
