using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Privacy;

/// <summary>
/// Publicly known information about a column. Differentially private training uses a column's public information instead of its real
/// statistics, which would reveal private data.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.PublicColumn")]
public sealed record PublicColumn
{
    /// <summary>The maximum number of categories, classes and tags that a privacy policy can list, summed over all columns.</summary>
    public const int MaxValues = 10_000;

    /// <summary>The lower end of the column's usual range.</summary>
    [Id(0)]
    [Key(
        "The lower end of the column's usual range. Applies to number, vector and image columns.",
        Unset = "none"
    )]
    [Range(-1e18, 1e18)]
    public double? Min { get; init; }

    /// <summary>The upper end of the column's usual range.</summary>
    [Id(1)]
    [Key("The upper end of the column's usual range.", Unset = "none")]
    [Range(-1e18, 1e18)]
    public double? Max { get; init; }

    /// <summary>The column's approximate mean. If no mean is declared, the middle of the column's range is used.</summary>
    [Id(2)]
    [Key("The column's approximate mean.", Unset = "the middle of the range")]
    [Range(-1e18, 1e18)]
    public double? Mean { get; init; }

    /// <summary>The column's approximate standard deviation. If no standard deviation is declared, a quarter of the column's range is used.</summary>
    [Id(3)]
    [Key("The column's approximate standard deviation.", Unset = "a quarter of the range")]
    [Range(0, 1e18, Above = true)]
    public double? Std { get; init; }

    /// <summary>The publicly known categories, classes or tags that the column can contain.</summary>
    [Id(4)]
    [Key(
        "The categories, classes or tags that the column can contain.",
        Unset = "for an integer column, every integer from min to max"
    )]
    [Count(1, MaxValues)]
    [Text("a value", 1_000)]
    public IReadOnlyList<string> Values
    {
        get => field ?? [];
        init;
    }

    /// <summary>The start of the column's typical date range, such as <c>2020-01-01</c>.</summary>
    [Id(5)]
    [Key("The start of a date column's typical range.", Unset = "none")]
    [Text("a date such as 2020-01-01", 40)]
    public string? From { get; init; }

    /// <summary>The end of the column's typical date range.</summary>
    [Id(6)]
    [Key(
        "The end of a date column's typical range. Include a time of day if the model should use the hour as a feature.",
        Unset = "none"
    )]
    [Text("a date such as 2030-01-01", 40)]
    public string? To { get; init; }
}
