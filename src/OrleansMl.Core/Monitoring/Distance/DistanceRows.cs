using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>The rows that a <see cref="DistanceDetector"/> is fitted on, in batches with one tensor per input.</summary>
/// <param name="Reference">The rows that requests are compared with.</param>
/// <param name="HeldOut">The rows that calibrate the threshold.</param>
public sealed record DistanceRows(
    IReadOnlyList<IReadOnlyList<InferenceTensor>> Reference,
    IReadOnlyList<IReadOnlyList<InferenceTensor>> HeldOut
);
