namespace OrleansMl.Core.Serving.Traffic;

/// <summary>A canary's next action and its reason.</summary>
/// <param name="Reason">The explanation, including the metrics.</param>
public readonly record struct CanaryVerdict(CanaryMove Move, string Reason);
