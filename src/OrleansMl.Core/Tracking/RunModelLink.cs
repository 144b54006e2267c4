namespace OrleansMl.Core.Tracking;

/// <summary>A logged model that a run used or produced.</summary>
/// <param name="ModelId">The logged model.</param>
/// <param name="IsOutput">Whether the run produced the model.</param>
/// <param name="Step">The step at which the run produced it; 0 for an input.</param>
public sealed record RunModelLink(string ModelId, bool IsOutput, long Step = 0);
