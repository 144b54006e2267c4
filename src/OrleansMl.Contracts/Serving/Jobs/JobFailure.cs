namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>An attempt that ended without a result.</summary>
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

    /// <summary>Whether a retry may succeed, because the model or the store was unavailable.</summary>
    [Id(2)]
    public bool MayRetry { get; init; }

    /// <summary>Whether the attempt ended on a stop request or a silo shutdown, which is not a failure.</summary>
    [Id(3)]
    public bool Stopped { get; init; }
}
