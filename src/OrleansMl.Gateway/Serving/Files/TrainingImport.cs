using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>How a version's training data was read.</summary>
/// <param name="Options">The options for missing values and two-digit years to read a scored file with; null if there are none.</param>
/// <param name="Columns">The training data's columns with their units; empty if they are unknown.</param>
/// <param name="Notes">What to tell the user about the options.</param>
internal sealed record TrainingImport(
    TableOptions? Options,
    IReadOnlyList<DatasetColumn> Columns,
    IReadOnlyList<string> Notes
)
{
    /// <summary>Whether the training data's strings are known to have been stored without normalization, as those of Parquet files are.</summary>
    public bool IsVerbatim { get; init; }
}
