using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Labeling;

/// <summary>Options for importing a file of labels.</summary>
public sealed record LabelFileOptions
{
    /// <summary>
    /// The file's column that holds the labels. By default, the import uses the column named <c>label</c>. If the file has no such column,
    /// the import looks for the label columns named in the labeling definition.
    /// </summary>
    public string? Column { get; init; }

    /// <summary>
    /// Whether to skip labels for rows that are not in the dataset. Skipped labels are counted. If this option is false, an unknown row
    /// fails the import.
    /// </summary>
    public bool SkipUnknownRows { get; init; }

    /// <summary>The options for parsing the file, or null to detect them automatically.</summary>
    public TableOptions? Table { get; init; }
}
