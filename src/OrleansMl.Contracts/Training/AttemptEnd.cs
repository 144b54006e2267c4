using System.ComponentModel;

namespace OrleansMl.Contracts.Training;

/// <summary>A report that a training attempt ended without producing a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AttemptEnd")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AttemptEnd
{
    /// <summary>The attempt's number, which serves as a fencing token: the run rejects reports from earlier attempts.</summary>
    [Id(0)]
    public required int Attempt { get; init; }

    /// <summary>The attempt's outcome.</summary>
    [Id(1)]
    public required AttemptOutcome Outcome { get; init; }

    /// <summary>A human-readable error message.</summary>
    [Id(2)]
    public string Error { get; init; } = "";

    /// <summary>The last lines of the worker's log, at most 50.</summary>
    [Id(3)]
    public IReadOnlyList<string> LogTail { get; init; } = [];

    /// <summary>The error code, as listed in docs/reference/http-api.md.</summary>
    [Id(4)]
    public string? Code { get; init; }

    /// <summary>The error's <see cref="InvalidInputException.Cause"/>.</summary>
    [Id(90)]
    public string? Cause { get; init; }
}
