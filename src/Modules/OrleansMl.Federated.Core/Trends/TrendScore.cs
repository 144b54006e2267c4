namespace OrleansMl.Federated.Core.Trends;

/// <summary>The first of a job's <see cref="LossMetrics"/> in one evaluation.</summary>
/// <param name="Rounds">The number of training rounds before the evaluation.</param>
/// <param name="Low">The lower end of its interval. On a central dataset, whose rows stay the same, both ends equal the value.</param>
/// <param name="Constant">The same metric of a constant, or null if it is unknown.</param>
[GenerateSerializer, Immutable]
[Alias("oml.TrendScore")]
public sealed record TrendScore(
    [property: Id(0)] int Rounds,
    [property: Id(1)] string Metric,
    [property: Id(2)] double Value,
    [property: Id(3)] double Low,
    [property: Id(4)] double High,
    [property: Id(5)] double? Constant
);
