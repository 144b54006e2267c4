using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features;

/// <summary>A feature, ready to be read.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Value">The place of what it is computed from among an event's values.</param>
/// <param name="Of">What that is.</param>
/// <param name="Take">What is told of the events.</param>
/// <param name="Over">The microseconds before the asked moment within which events count; null: all before it.</param>
/// <param name="Gap">The microseconds between the end of the window and the time of the read.</param>
public sealed record PlannedFeature(
    string Name,
    ColumnKind Kind,
    int Value,
    ColumnKind Of,
    FeatureAggregation Take = FeatureAggregation.Last,
    long? Over = null,
    long Gap = 0
);
