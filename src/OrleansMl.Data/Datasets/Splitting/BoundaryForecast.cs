using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Data.Datasets.Parquet;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>
/// Reads the time column of Parquet files before their import, so that the rows are written with their splits at once. The resplit checks
/// the stored rows afterwards, so a wrong forecast costs only time.
/// </summary>
internal static class BoundaryForecast
{
    /// <summary>Returns the request's policy, with the boundaries that a first import will have if they can be known in advance.</summary>
    public static SplitPolicy Apply(
        DatasetImportRequest request,
        DataOptions options,
        CancellationToken cancellationToken
    )
    {
        var policy = request.Splits;
        if (request.AppendTo is not null || !SplitColumns.IsByTimeAlone(policy))
            return policy;

        var boundaries = new SplitBoundaries(policy);
        try
        {
            return request.Files.All(TryAdd) ? boundaries.Choose([]) : policy;
        }
        catch (Exception error) when (error is InvalidInputException or UnreadColumnException)
        {
            // The import reports the file, or reads the column another way.
            return policy;
        }

        bool TryAdd(DatasetSourceFile source)
        {
            if (FileFormats.Of(source) != "parquet")
                return false;

            using var file = new ParquetFile(source, options);
            var time = file.Columns.FirstOrDefault(each => each.Column.Name == policy.Time);
            if (
                time is null
                || SplitColumns.FindTimeProblem([time.Column], policy.Time!) is not null
            )
                return false;

            var buffer = new TableBuffer([time.Column], options.RowsPerBatch);
            using var reader = new ParquetBatchReader(file, [time], buffer, options);
            for (var rows = reader.Read(); rows > 0; rows = reader.Read())
            {
                cancellationToken.ThrowIfCancellationRequested();
                for (var row = 0; row < rows; row++)
                    boundaries.Add(SplitKeys.OfTime(buffer.Columns[0], row), isAdded: true);
            }
            return true;
        }
    }
}
