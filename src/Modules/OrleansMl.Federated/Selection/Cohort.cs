namespace OrleansMl.Federated.Selection;

/// <summary>The devices allowed to participate in a round.</summary>
/// <param name="LabelSets">The eligible label sets, or null for all.</param>
/// <param name="Members">The sampled devices, sorted; null for first come, first served.</param>
/// <param name="Population">Eligible devices.</param>
internal sealed record Cohort(
    IReadOnlyList<int>? LabelSets,
    IReadOnlyList<long>? Members,
    long Population
)
{
    /// <summary>The devices that get only the places that others leave, sorted.</summary>
    public IReadOnlyList<long> Reserves { get; init; } = [];

    /// <summary>The probability with which devices are drawn, if it is so low that they sleep until their round; otherwise null.</summary>
    public double? TimetableRate { get; init; }
}
