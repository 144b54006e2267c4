using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Comparisons;

/// <summary>A row's values in its dataset's group and time columns; null where it has none.</summary>
internal readonly record struct RowKey(string? Group, double? Time)
{
    /// <summary>Lists the columns that <see cref="Of"/> may read.</summary>
    public static string?[] ColumnsOf(DatasetManifest dataset, ModelVersionSnapshot version) =>
        [
            dataset.Splits.Group ?? version.Evaluations.ElementAtOrDefault(0)?.GroupColumn,
            dataset.Splits.Time ?? version.Evaluations.ElementAtOrDefault(0)?.TimeColumn,
        ];

    /// <summary>Reads a row's key from the dataset's columns, or else from those of the version's training. Returns null when there are none.</summary>
    public static RowKey? Of(
        DatasetManifest dataset,
        ModelVersionSnapshot version,
        IReadOnlyDictionary<string, ColumnBatch> columns,
        int row
    )
    {
        var training = version.Evaluations.ElementAtOrDefault(0);

        var groups = columns.GetValueOrDefault(dataset.Splits.Group ?? training?.GroupColumn ?? "");
        var times = columns.GetValueOrDefault(dataset.Splits.Time ?? training?.TimeColumn ?? "");
        if (groups is null && times is null)
            return null;

        return new RowKey(
            groups is null ? null : ComparedOutput.TextOf(null, groups, row),
            times is null ? null : ComparedOutput.NumberOf(times, row)
        );
    }
}
