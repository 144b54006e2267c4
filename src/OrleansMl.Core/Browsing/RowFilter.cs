namespace OrleansMl.Core.Browsing;

/// <summary>Selects the rows of a dataset version that satisfy all of the conditions that are not null.</summary>
/// <param name="Where">A SQL condition.</param>
/// <param name="Text">A string that some text column must contain, ignoring case.</param>
/// <param name="Split">The number of a split.</param>
public sealed record RowFilter(string? Where = null, string? Text = null, byte? Split = null)
{
    /// <summary>Whether every row passes.</summary>
    public bool IsEmpty => this is { Where: null, Text: null, Split: null };
}
