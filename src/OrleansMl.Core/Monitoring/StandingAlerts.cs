using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring;

/// <summary>A model's alerts that stand, as the catalogue lists them.</summary>
/// <param name="Model">The model.</param>
/// <param name="Count">How many there are.</param>
/// <param name="Newest">The newest of them, newest first.</param>
public sealed record StandingAlerts(string Model, int Count, IReadOnlyList<AlertSnapshot> Newest)
{
    /// <summary>All of them in words; null in a row that an earlier release wrote.</summary>
    public string? Summary { get; init; }
}
