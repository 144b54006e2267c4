namespace OrleansMl.Contracts.Code;

/// <summary>
/// One page of a script's or notebook's log. To read the next page, pass this page's <see cref="Attempt"/> and <see cref="Offset"/> in the
/// next request.
/// </summary>
public sealed record TaskLogPage
{
    /// <summary>The number of the task attempt that wrote this part of the log, starting at 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>The byte offset in the attempt's log at which this page ends.</summary>
    public required int Offset { get; init; }

    /// <summary>Up to 256 KiB of the task's standard output and standard error; empty if there is no new output.</summary>
    public required string Text { get; init; }

    /// <summary>Whether the task has ended and this page is the last one of its log.</summary>
    public bool Ended { get; init; }
}
