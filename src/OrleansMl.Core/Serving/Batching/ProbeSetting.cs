namespace OrleansMl.Core.Serving.Batching;

/// <summary>Settings for generating probe calls that a model accepts.</summary>
/// <param name="Kind">The kind of values to generate.</param>
/// <param name="Length">The length of dynamic dimensions other than the batch.</param>
/// <param name="IsSample">Whether the rows are the owner's sample.</param>
internal sealed record ProbeSetting(ProbeKind Kind, int Length, bool IsSample);
