namespace OrleansMl.Contracts.Code;

/// <summary>One run of a script or notebook with sampled parameters.</summary>
public sealed record CodeTrial
{
    /// <summary>The trial's number. Trials are numbered from 1, in the order in which their parameters were sampled.</summary>
    public required int Number { get; init; }

    /// <summary>The ID of the background task that ran the trial. That task stores the trial's log and output files.</summary>
    public required string Task { get; init; }

    /// <summary>The parameter values that were sampled for this trial, keyed by parameter name. Each value is written as YAML.</summary>
    public required IReadOnlyDictionary<string, string> Values { get; init; }

    /// <summary>The trial's state.</summary>
    public CodeTrialPhase Phase { get; init; }

    /// <summary>The objective metric at the trial's last step; null if the trial reported no finite value.</summary>
    public double? Score { get; init; }

    /// <summary>The MLflow step at which <see cref="Score"/> was logged; null if the score did not come from MLflow.</summary>
    public long? Step { get; init; }

    /// <summary>The ID of the MLflow run in which the trial logged its objective metric.</summary>
    public string? RunId { get; init; }

    /// <summary>The running time of the trial's task, in seconds.</summary>
    public double Seconds { get; init; }

    /// <summary>The reason why the trial failed.</summary>
    public string? Error { get; init; }
}
