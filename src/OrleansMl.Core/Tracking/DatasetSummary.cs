namespace OrleansMl.Core.Tracking;

/// <summary>A dataset that runs of an experiment used.</summary>
/// <param name="ExperimentId">The experiment.</param>
/// <param name="Name">The dataset's name.</param>
/// <param name="Digest">The dataset's digest.</param>
/// <param name="Context">What it was used for, such as <c>training</c>; null if the runs did not say.</param>
public sealed record DatasetSummary(long ExperimentId, string Name, string Digest, string? Context);
