namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>Predictions of which a cycle has held many back. Their labels would teach the estimate wrong delays and errors.</summary>
public sealed record FaultyPeriod(DateTimeOffset First, DateTimeOffset Last)
{
    // Fewer held rows are outliers, which the estimate leaves out by itself.
    private const double MinHeldFraction = 0.1;
    private const int MaxPeriods = 32;

    /// <summary>Returns the periods with that of some screened outcomes, if they have one.</summary>
    /// <param name="held">The times of the held predictions, in order.</param>
    public static IReadOnlyList<FaultyPeriod> Add(
        IReadOnlyList<FaultyPeriod> periods,
        IReadOnlyList<DateTimeOffset> held,
        int screened
    ) =>
        held.Count > MinHeldFraction * screened
            ? [.. periods.TakeLast(MaxPeriods - 1), new(held[0], held[^1])]
            : periods;

    public bool Contains(DateTimeOffset predictedAt) => First <= predictedAt && predictedAt <= Last;
}
