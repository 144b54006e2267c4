using System.Text.Json.Serialization;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Console.Home;

/// <summary>A silo in the overview.</summary>
/// <param name="Silo">Its membership and roles.</param>
/// <param name="History">Its load in the last hour; null before the first sample.</param>
public sealed record SiloRow(
    SiloSnapshot Silo,
    IReadOnlyList<SlotRow> Slots,
    [property: JsonIgnore] MetricHistory? History
)
{
    /// <summary>Whether the silo is a working member of the cluster.</summary>
    public bool IsActive => Silo.Status == "Active";

    /// <summary>Returns a metric's latest value; null if there is none or the silo is not active.</summary>
    public double? Latest(string metric, string? label = null) =>
        IsActive ? History?.Find(metric, label)?.Latest : null;
}
