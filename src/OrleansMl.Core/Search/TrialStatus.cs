namespace OrleansMl.Core.Search;

/// <summary>The status of a search's trial.</summary>
public enum TrialStatus
{
    /// <summary>The trial is training, or waits to train its remaining folds.</summary>
    InProgress,

    /// <summary>The trial was scored on all folds.</summary>
    Completed,

    /// <summary>The trial was stopped early because other trials scored better.</summary>
    Pruned,

    /// <summary>The time budget ended before the trial did.</summary>
    OutOfTime,

    /// <summary>The search was cancelled or failed before the trial ended.</summary>
    Stopped,

    /// <summary>The trial ended with an error, or broke a constraint.</summary>
    Failed,
}
