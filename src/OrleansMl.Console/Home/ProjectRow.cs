using System.Text.Json.Serialization;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Console.Home;

/// <summary>A project's usage in the overview.</summary>
/// <param name="Name">The project.</param>
/// <param name="Href">Its page; null on a cluster without projects.</param>
/// <param name="History">Its usage in the chosen range; null if none was recorded.</param>
public sealed record ProjectRow(
    string Name,
    string? Href,
    ProjectQuotas Quotas,
    [property: JsonIgnore] MetricHistory? History
)
{
    /// <summary>The number of requests in the range.</summary>
    public double? Requests => History?.Find(HistoryMetrics.Requests)?.Overall;

    /// <summary>The size of the project's artifacts.</summary>
    public double? StoredBytes => History?.Find(HistoryMetrics.StoredBytes)?.Latest;
}
