using System.Text.Json.Serialization;
using OrleansMl.Console.Models;
using OrleansMl.Contracts.History;

namespace OrleansMl.Console.Home;

/// <summary>A served model in the overview.</summary>
/// <param name="Activity">Its last five minutes; null if it was idle and has no problems.</param>
/// <param name="History">Its traffic in the chosen range; null if none was recorded.</param>
public sealed record ModelRow(
    string Name,
    ModelActivity? Activity,
    [property: JsonIgnore] MetricHistory? History
)
{
    /// <summary>The number of requests in the range.</summary>
    public double? Requests => History?.Find(HistoryMetrics.Requests)?.Overall;

    /// <summary>The number of failed requests in the range.</summary>
    public double? Errors => History?.Find(HistoryMetrics.Errors)?.Overall;
}
