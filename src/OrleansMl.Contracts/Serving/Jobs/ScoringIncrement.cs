namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>The rows that a job with <c>rows: new</c> scores, as determined when it was submitted.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ScoringIncrement")]
public sealed record ScoringIncrement
{
    /// <summary>The job scores the rows that were added after this version of its dataset; with 0, all rows.</summary>
    [Id(0)]
    public int After { get; init; }

    /// <summary>The version of the output dataset that the scores are appended to; null if they replace its rows.</summary>
    [Id(1)]
    public int? AppendTo { get; init; }

    /// <summary>Says which rows are new, and why.</summary>
    [Id(2)]
    public required string Note { get; init; }
}
