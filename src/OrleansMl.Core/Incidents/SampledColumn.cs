namespace OrleansMl.Core.Incidents;

/// <summary>A column whose values are sampled as numbers. NaN is a missing value, and a category is its position in <see cref="Categories"/>.</summary>
public sealed record SampledColumn(string Name)
{
    /// <summary>The most frequent categories, in descending order; empty for a number.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>Whether only missing values say anything, as for dates, identifiers and free text.</summary>
    public bool IsOpaque { get; init; }

    public bool IsCategory => Categories.Count > 0;

    /// <summary>The code of the known categories that are too rare for their own.</summary>
    public int Rare => Categories.Count;

    /// <summary>The code of unknown categories.</summary>
    public int Unknown => Categories.Count + 1;

    /// <summary>The code of unknown categories that equal a known one, apart from case and punctuation.</summary>
    public int Respelled => Categories.Count + 2;

    /// <summary>Returns the form in which spellings of one category are equal.</summary>
    public static string Fold(string category) =>
        string.Concat(category.Where(char.IsLetterOrDigit)).ToUpperInvariant();
}
