namespace OrleansMl.Services.Federated.Selection;

/// <summary>The devices allowed to participate in a round.</summary>
/// <param name="LabelSets">The eligible label sets, or null for all.</param>
/// <param name="Members">The sampled devices, sorted; null for first come, first served.</param>
/// <param name="Population">Eligible devices.</param>
internal sealed record Cohort(
    IReadOnlyList<int>? LabelSets,
    IReadOnlyList<long>? Members,
    long Population
);
