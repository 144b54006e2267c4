using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring;

/// <summary>A model's active alerts, as listed in the catalog.</summary>
/// <param name="Newest">The most severe alerts, and among equals the newest first.</param>
public sealed record ActiveAlerts(string Model, int Count, IReadOnlyList<AlertSnapshot> Newest)
{
    /// <summary>All of them in words; null if the row has none.</summary>
    public string? Summary { get; init; }
}
