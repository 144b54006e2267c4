using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Lakes;

namespace OrleansMl.Data.Datasets.Lakes;

internal static class SourceBatchExtensions
{
    /// <summary>Skips rows by their position among the rows of their file.</summary>
    public static IEnumerable<SourceBatch> Without(
        this IEnumerable<SourceBatch> batches,
        Func<DatasetSourceFile, RowSet?> skippedOf,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        DatasetSourceFile? file = null;
        var next = 0L;
        foreach (var batch in batches)
        {
            var first = ReferenceEquals(batch.Origin, file) ? next : 0;
            file = batch.Origin;
            next = first + batch.Rows;
            if (file is null || skippedOf(file) is not { } skipped)
            {
                yield return batch;
                continue;
            }

            var kept = BatchRows.Where(
                new(batch.Rows, new byte[batch.Rows], batch.Columns) { Lines = batch.Lines },
                schema,
                row => !skipped.Contains(first + row)
            );
            if (kept.Rows > 0)
                yield return batch with
                {
                    Rows = kept.Rows,
                    Columns = kept.Columns,
                    Lines = kept.Lines,
                };
        }
    }
}
