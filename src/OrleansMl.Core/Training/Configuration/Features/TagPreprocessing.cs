using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a text is read that lists tags, and which of them count.</summary>
public sealed record TagPreprocessing : PreprocessingConfig
{
    /// <summary>What stands between tags; null: the data decides.</summary>
    [Key(
        "The tag separator. Whitespace, quotes and brackets around a tag are stripped.",
        Unset = "semicolon, vertical bar or comma, whichever occurs in the most rows"
    )]
    [Text("one character", 1)]
    public string? Separator { get; init; }

    /// <summary>Most tags.</summary>
    [Key("Maximum number of tags. The most frequent training tags are kept; others are ignored.")]
    [Range(1, 1_000)]
    public int MaxValues { get; init; } = 100;

    /// <summary>Training rows that a tag needs.</summary>
    [Key("A tag must occur in at least this many training rows to be kept.")]
    [Range(1, 1_000_000_000)]
    public long MinCount { get; init; } = 2;

    /// <summary>What stands between tags in a column.</summary>
    public char SeparatorFor(ColumnStatistics column) =>
        Separator?[0] ?? TagTexts.SeparatorOf(column);
}
