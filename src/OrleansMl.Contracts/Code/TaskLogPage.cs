namespace OrleansMl.Contracts.Code;

/// <summary>A part of the output of a script or notebook. Pass <see cref="Attempt"/> and <see cref="Offset"/> to get the next part.</summary>
public sealed record TaskLogPage
{
    /// <summary>The attempt that wrote the text, from 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>The position after the text in that attempt's output, in bytes.</summary>
    public required int Offset { get; init; }

    /// <summary>Standard output and standard error, at most 256 KiB; empty if there is nothing new.</summary>
    public required string Text { get; init; }

    /// <summary>Whether the task has ended and this is the end of its output.</summary>
    public bool Ended { get; init; }
}
