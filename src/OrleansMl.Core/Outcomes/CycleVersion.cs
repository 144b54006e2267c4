namespace OrleansMl.Core.Outcomes;

/// <summary>A model version that a cycle created.</summary>
/// <param name="Dataset">The latest version of the outcomes' dataset at that time.</param>
/// <param name="Run">Its training run, which is deleted with it.</param>
public sealed record CycleVersion(int Version, int Dataset, string Run)
{
    /// <summary>Whether it is a constant or a copy of the first version. Neither is a basis for updates.</summary>
    public bool IsFallback { get; init; }
}
