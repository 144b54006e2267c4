namespace OrleansMl.Core.Serving.Batching;

/// <summary>A way to make calls that a model takes.</summary>
/// <param name="Kind">What the values look like.</param>
/// <param name="Length">The length of open dimensions other than the rows'.</param>
/// <param name="IsSample">Whether the rows are the owner's sample.</param>
internal sealed record ProbeSetting(ProbeKind Kind, int Length, bool IsSample);
