using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Labeling;

/// <summary>Options for importing a file of labels.</summary>
public sealed record LabelFileOptions
{
    /// <summary>The column that holds the labels; null means <c>label</c>, or else the labeling's label column.</summary>
    public string? Column { get; init; }

    /// <summary>Whether lines for unknown rows are counted and left out, instead of failing the import.</summary>
    public bool SkipUnknownRows { get; init; }

    /// <summary>How to parse the file; null detects everything.</summary>
    public TableOptions? Table { get; init; }
}
