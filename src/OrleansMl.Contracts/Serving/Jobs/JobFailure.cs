namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A report that an attempt to run a scoring job ended without a result.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobFailure")]
public sealed record JobFailure
{
    /// <summary>The attempt.</summary>
    [Id(0)]
    public required int Attempt { get; init; }

    /// <summary>The reason for the failure.</summary>
    [Id(1)]
    public required string Error { get; init; }

    /// <summary>
    /// Whether retrying the job may succeed, which is the case when the model or the storage was temporarily unavailable.
    /// </summary>
    [Id(2)]
    public bool MayRetry { get; init; }

    /// <summary>
    /// Whether the attempt ended because of a stop request or a silo shutdown. A stopped attempt does not count as a failure.
    /// </summary>
    [Id(3)]
    public bool Stopped { get; init; }
}
