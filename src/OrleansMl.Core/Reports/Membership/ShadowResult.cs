namespace OrleansMl.Core.Reports.Membership;

/// <summary>The response to a <see cref="ShadowRequest"/>.</summary>
/// <param name="Predictions">For each shadow model and candidate: the probability of the true class, or the predicted number minus the true one.</param>
public sealed record ShadowResult(IReadOnlyList<double[]> Predictions);
