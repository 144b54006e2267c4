using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Labeling;

/// <summary>Options for importing a file of labels.</summary>
public sealed record LabelFileOptions
{
    /// <summary>
    /// The file's column that holds the labels. By default, the import uses the column named <c>label</c>, or else the label column named
    /// in the labeling's definition.
    /// </summary>
    public string? Column { get; init; }

    /// <summary>Whether to skip and count the lines that refer to unknown dataset rows, instead of failing the import.</summary>
    public bool SkipUnknownRows { get; init; }

    /// <summary>The options for parsing the file, or null to detect them automatically.</summary>
    public TableOptions? Table { get; init; }
}
