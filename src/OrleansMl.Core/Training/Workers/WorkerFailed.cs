namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo, its last message: training ended without an outcome.</summary>
public sealed record WorkerFailed : WorkerMessage
{
    public required WorkerFailureKind Kind { get; init; }

    /// <summary>A human-readable error message.</summary>
    public required string Message { get; init; }

    /// <inheritdoc cref="Contracts.InvalidInputException.Cause"/>
    public string? Cause { get; init; }
}
