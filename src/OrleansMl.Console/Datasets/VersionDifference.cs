using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Console.Datasets;

/// <summary>How the rows and columns of a version differ from those of a reference version of the same dataset.</summary>
internal sealed class VersionDifference
{
    public VersionDifference(DatasetManifest before, DatasetManifest after)
    {
        // Rows are matched by their import, because an append can rewrite the earlier shards.
        var imports = before.Shards.GetRuns().Select(run => run.GetImportVersion()).ToHashSet();
        AddedRanges = after.Shards.GetRanges(run => !imports.Contains(run.GetImportVersion()));
        AddedRows = AddedRanges.Sum(range => range.Rows);
        SharedRows = after.Rows - AddedRows;

        var earlier = before.Schema.ToDictionary(column => column.Name);
        var pairs = after
            .Schema.Where(column => earlier.ContainsKey(column.Name))
            .Select(column => (Before: earlier[column.Name], After: column))
            .ToList();
        AddedColumns = [.. after.Schema.Where(column => !earlier.ContainsKey(column.Name))];
        RemovedColumns =
        [
            .. before.Schema.ExceptBy(after.Schema.Select(column => column.Name), column =>
                column.Name
            ),
        ];
        Retyped = pairs.FindAll(pair =>
            ColumnFormat.Type(pair.Before) != ColumnFormat.Type(pair.After)
        );
        Comparable = pairs.FindAll(pair =>
            pair.Before.Kind == pair.After.Kind
            || (ColumnFormat.IsNumeric(pair.Before) && ColumnFormat.IsNumeric(pair.After))
        );
    }

    /// <summary>The rows of imports that the reference does not contain.</summary>
    public IReadOnlyList<ShardRange> AddedRanges { get; }

    public long AddedRows { get; }

    /// <summary>The rows of imports that both versions contain.</summary>
    public long SharedRows { get; }

    public IReadOnlyList<DatasetColumn> AddedColumns { get; }

    public IReadOnlyList<DatasetColumn> RemovedColumns { get; }

    public IReadOnlyList<(DatasetColumn Before, DatasetColumn After)> Retyped { get; }

    /// <summary>The columns whose distributions can be compared.</summary>
    public IReadOnlyList<(DatasetColumn Before, DatasetColumn After)> Comparable { get; }
}
