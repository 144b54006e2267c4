namespace OrleansMl.Contracts.Code;

/// <summary>
/// One page of a script's or notebook's log. To read the next page, pass this page's <see cref="Attempt"/> and <see cref="Offset"/> in the
/// next request.
/// </summary>
public sealed record TaskLogPage
{
    /// <summary>Which attempt of the task wrote this part of the log. Attempts are numbered from 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>Where this page ends, in bytes from the start of the attempt's log.</summary>
    public required int Offset { get; init; }

    /// <summary>Up to 256 KiB of the task's standard output and standard error; empty if there is no new output.</summary>
    public required string Text { get; init; }

    /// <summary>Whether the task has ended and this page is the last one of its log.</summary>
    public bool Ended { get; init; }
}
