using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Parsing and vocabulary settings for tag lists.</summary>
public sealed record TagPreprocessing : PreprocessingConfig
{
    /// <summary>The tag separator; null to detect it from the data.</summary>
    [Key(
        "The tag separator. Whitespace, quotes and brackets around a tag are stripped.",
        Unset = "semicolon, vertical bar or comma, whichever occurs in the most rows"
    )]
    [Text("one character", 1)]
    public string? Separator { get; init; }

    /// <summary>The maximum vocabulary size.</summary>
    [Key("Maximum number of tags. The most frequent training tags are kept; others are ignored.")]
    [Range(1, 1_000)]
    public int MaxValues { get; init; } = 100;

    /// <summary>The minimum number of training rows for a tag to enter the vocabulary.</summary>
    [Key("A tag must occur in at least this many training rows to be kept.")]
    [Range(1, 1_000_000_000)]
    public long MinCount { get; init; } = 2;

    /// <summary>Returns the configured or detected separator.</summary>
    public char SeparatorFor(ColumnStatistics column) =>
        Separator?[0] ?? TagTexts.SeparatorOf(column);
}
