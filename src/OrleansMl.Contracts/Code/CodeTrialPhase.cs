namespace OrleansMl.Contracts.Code;

/// <summary>The state of a trial in a search over a script's or notebook's parameters.</summary>
public enum CodeTrialPhase
{
    /// <summary>The trial is queued or running.</summary>
    Running,

    /// <summary>The trial finished and reported its objective metric.</summary>
    Completed,

    /// <summary>The trial was stopped early because it was worse than most completed trials.</summary>
    Pruned,

    /// <summary>The trial's code failed, or did not report a finite value for the objective metric.</summary>
    Failed,

    /// <summary>The search used up its time budget before the trial finished.</summary>
    Unfinished,
}
