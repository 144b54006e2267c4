using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features;

/// <param name="Value">The index of the source value within an event.</param>
/// <param name="Of">The source value's kind.</param>
/// <param name="Over">The window length in microseconds before the requested time, or null for all earlier events.</param>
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
