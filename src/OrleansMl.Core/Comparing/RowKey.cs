using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Comparing;

/// <summary>A row's values in its dataset's group and time columns; null where it has none.</summary>
internal readonly record struct RowKey(string? Group, double? Time)
{
    /// <summary>Reads a row's key. Returns null when the dataset has neither column.</summary>
    public static RowKey? Of(
        SplitPolicy splits,
        IReadOnlyDictionary<string, ColumnBatch> columns,
        int row
    )
    {
        var groups = splits.Group is null ? null : columns.GetValueOrDefault(splits.Group);
        var times = splits.Time is null ? null : columns.GetValueOrDefault(splits.Time);
        if (groups is null && times is null)
            return null;

        return new RowKey(
            groups is null
                ? null
                : CategoryText.Of(null, groups, row)
                    ?? ComparedOutput.NumberOf(groups, row)?.ToString(CultureInfo.InvariantCulture),
            times is null ? null : ComparedOutput.NumberOf(times, row)
        );
    }
}
