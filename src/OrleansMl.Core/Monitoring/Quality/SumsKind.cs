namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>A way of grouping the statistics of outcomes. Writers lock the groups in this order.</summary>
public enum SumsKind
{
    /// <summary>By traffic experiment.</summary>
    Experiment,

    /// <summary>By the step of a canary.</summary>
    Step,

    /// <summary>Like <see cref="Step"/>, for reported values instead of ground truth.</summary>
    StepValues,

    /// <summary>By the window in which the outcome arrived.</summary>
    Arrival,

    /// <summary>By the window in which the prediction was made.</summary>
    Prediction,
}
