namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>Aggregate statistics of a round's updates.</summary>
/// <param name="Round">The round number, starting at 1.</param>
/// <param name="Updates">The number of accepted updates, at least 1.</param>
/// <param name="Population">The number of eligible devices; SCAFFOLD's N.</param>
/// <param name="A">The sum of <see cref="Contribution.A"/>.</param>
/// <param name="B">The sum of <see cref="Contribution.B"/>.</param>
public sealed record RoundTotals(int Round, int Updates, long Population, double A, double B)
{
    /// <summary>The number of successful training rounds, including this one.</summary>
    public int Step { get; init; } = 1;

    /// <summary>Whether this is the job's last training round according to <c>stop.rounds</c>.</summary>
    public bool IsLast { get; init; }
}
