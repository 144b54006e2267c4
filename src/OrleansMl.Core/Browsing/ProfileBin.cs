namespace OrleansMl.Core.Browsing;

/// <summary>A category, or a range of a histogram.</summary>
/// <param name="Label">The category, or a description of the range.</param>
/// <param name="Counts">The number of values in each group.</param>
public sealed record ProfileBin(string Label, IReadOnlyList<long> Counts)
{
    /// <summary>The text of the axis mark at the bin's start, or at its center if the bin is one integer; null for no mark.</summary>
    public string? Mark { get; init; }

    /// <summary>Whether the bin holds a single integer.</summary>
    public bool IsSingle { get; init; }

    /// <summary>Whether the bin collects the outliers at one end, and so is wider than the others.</summary>
    public bool IsTail { get; init; }
}
