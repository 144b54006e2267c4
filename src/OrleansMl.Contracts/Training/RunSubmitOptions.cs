namespace OrleansMl.Contracts.Training;

/// <summary>The options of a run's submission that are not part of its configuration.</summary>
public sealed record RunSubmitOptions
{
    /// <summary>The priority, -100 to 100; higher values run sooner.</summary>
    public int Priority { get; init; }

    /// <summary>Whether to return an earlier run with the same configuration and data instead of starting a new one.</summary>
    public bool Reuse { get; init; }

    /// <summary>Whether to fit a handful of rows first, and to fail the run if the configuration cannot.</summary>
    public bool Sanity { get; init; }
}
