namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>The interval around the predictions of one range of values.</summary>
/// <param name="From">The lowest prediction of the range. The first range also takes all lower ones.</param>
/// <param name="Below">The distance from the prediction to the lower end, at least 0.</param>
/// <param name="Above">The distance to the upper end, at least 0.</param>
[GenerateSerializer, Immutable]
[Alias("oml.IntervalRange")]
public sealed record IntervalRange(
    [property: Id(0)] double From,
    [property: Id(1)] double Below,
    [property: Id(2)] double Above
);
