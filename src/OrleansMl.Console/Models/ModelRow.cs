using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Console.Models;

/// <summary>A row of the model list.</summary>
/// <param name="Health">Its health; null if another project owns it.</param>
/// <param name="Traffic">Its requests of the last day; null if it had none, or another project owns it.</param>
internal sealed record ModelRow(ModelSummary Model, ModelHealth? Health, MetricHistory? Traffic)
{
    /// <summary>The score of <see cref="Served"/>; null if it has none.</summary>
    public MainScore? Score { get; init; }

    /// <summary>The version that serves requests which name none; 0 if there is none.</summary>
    public int Served => Model.Aliases.GetValueOrDefault("champion", Model.LatestVersion);

    /// <summary>Returns a metric over the last day.</summary>
    public double? Overall(string metric) => Traffic?.Find(metric)?.Overall;
}
