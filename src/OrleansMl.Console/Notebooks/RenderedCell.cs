namespace OrleansMl.Console.Notebooks;

/// <summary>A notebook's cell, ready to be shown.</summary>
/// <param name="Code">The source of a code cell, as text; null for other cells.</param>
/// <param name="Html">The sanitized outputs of a code cell, or the content of another cell.</param>
internal sealed record RenderedCell(string? Code, IReadOnlyList<string> Html)
{
    /// <summary>The cell's execution count; null if it did not run.</summary>
    public int? Count { get; init; }

    /// <summary><c>pending</c>, <c>running</c>, <c>completed</c> or <c>failed</c>.</summary>
    public string? Status { get; init; }

    /// <summary>How long the cell ran.</summary>
    public double? Seconds { get; init; }

    /// <summary>Whether the cell holds the task's parameters.</summary>
    public bool IsInjected { get; init; }
}
