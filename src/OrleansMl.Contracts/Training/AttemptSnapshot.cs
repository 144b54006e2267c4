namespace OrleansMl.Contracts.Training;

/// <summary>One attempt to execute a training run on a compute slot.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AttemptSnapshot")]
public sealed record AttemptSnapshot
{
    /// <summary>
    /// The attempt's number, counted from 1. The attempt number also serves as a fencing token: the run rejects reports from earlier
    /// attempts.
    /// </summary>
    [Id(0)]
    public required int Number { get; init; }

    /// <summary>The compute slot that the attempt ran on, for example <c>silo-1/cpu:0</c>.</summary>
    [Id(1)]
    public required string Slot { get; init; }

    /// <summary>The attempt's outcome.</summary>
    [Id(2)]
    public AttemptOutcome Outcome { get; init; }

    /// <summary>The time at which a compute slot was assigned to the attempt.</summary>
    [Id(3)]
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>When the attempt ended.</summary>
    [Id(4)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The step of the checkpoint that the attempt resumed from; 0 if it started from scratch.</summary>
    [Id(5)]
    public long FromStep { get; init; }

    /// <summary>The error message.</summary>
    [Id(6)]
    public string? Error { get; init; }

    /// <summary>The last lines of the worker's log.</summary>
    [Id(7)]
    public IReadOnlyList<string> LogTail { get; init; } = [];
}
