namespace OrleansMl.Contracts.Code;

/// <summary>One run of a script or notebook with sampled parameters.</summary>
public sealed record CodeTrial
{
    /// <summary>The trial's number, from 1, in sampling order.</summary>
    public required int Number { get; init; }

    /// <summary>The ID of the trial's task, which has its log and output files.</summary>
    public required string Task { get; init; }

    /// <summary>The sampled values as YAML, by parameter.</summary>
    public required IReadOnlyDictionary<string, string> Values { get; init; }

    /// <summary>The trial's state.</summary>
    public CodeTrialPhase Phase { get; init; }

    /// <summary>The metric's value at the last step; null if there is no finite one.</summary>
    public double? Score { get; init; }

    /// <summary>The step of <see cref="Score"/>; null if the value did not come from MLflow.</summary>
    public long? Step { get; init; }

    /// <summary>The ID of the MLflow run that logged the metric.</summary>
    public string? RunId { get; init; }

    /// <summary>How long the trial's task ran.</summary>
    public double Seconds { get; init; }

    /// <summary>The reason why the trial failed.</summary>
    public string? Error { get; init; }
}
