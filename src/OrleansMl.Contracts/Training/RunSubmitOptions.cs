namespace OrleansMl.Contracts.Training;

/// <summary>Options for submitting a run. They are separate from the training configuration.</summary>
public sealed record RunSubmitOptions
{
    /// <summary>The run's priority, from -100 to 100. Runs with a higher priority start sooner.</summary>
    public int Priority { get; init; }

    /// <summary>Whether to return an earlier run with the same configuration and data instead of starting a new one.</summary>
    public bool Reuse { get; init; }

    /// <summary>
    /// Whether to run a sanity check before training. The sanity check trains on a handful of rows, and fails the run if the model cannot
    /// fit them.
    /// </summary>
    public bool Sanity { get; init; }
}
