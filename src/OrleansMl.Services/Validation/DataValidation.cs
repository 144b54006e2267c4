using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Validation;

namespace OrleansMl.Services.Validation;

/// <summary>Compares the new rows of a dataset with a sample of the earlier rows, and reports the differences.</summary>
public sealed class DataValidation(
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IRowExpressions expressions
)
{
    /// <summary>Maximum number of baseline rows. Larger baselines are sampled from across the dataset.</summary>
    private const long MaxBaselineRows = 200_000;

    private const long PartRows = 2_000;

    // Bounded because they are stored in the dataset's state and in manifests.
    private const int MaxKept = 50;

    /// <summary>Validates incoming rows. Returns null if the dataset has no expectations.</summary>
    /// <param name="dataset">The dataset, or null if it is new.</param>
    /// <param name="schema">The rows' columns.</param>
    /// <param name="rows">The rows' shards.</param>
    /// <param name="areAppended">Whether the rows are appended, in which case they must not duplicate existing rows.</param>
    public async Task<DatasetVerdict?> ValidateAsync(
        DatasetSnapshot? dataset,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> rows,
        bool areAppended,
        CancellationToken cancellationToken
    ) =>
        ParseExpectations(dataset) is { } expected
            ? VerdictOf(
                0,
                await CheckAsync(
                    schema,
                    rows.GetRanges(),
                    areAppended,
                    dataset!.Latest,
                    expected,
                    cancellationToken
                )
            )
            : null;

    /// <summary>Rejects expectations that do not fit a version's columns, without reading rows.</summary>
    /// <exception cref="Contracts.InvalidInputException">The message names the column or the condition.</exception>
    public void Require(DataExpectations expected, IReadOnlyList<DatasetColumn> schema)
    {
        RowCheck.RequireApplicable(expected, schema);
        ConditionCheck.Require(expected, schema, expressions);
    }

    /// <summary>Converts a validation report into a version's verdict.</summary>
    public static DatasetVerdict VerdictOf(int version, DataReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        return new DatasetVerdict
        {
            Version = version,
            IsBlocked = report.IsBlocked,
            Anomalies = [.. report.Anomalies.Take(MaxKept)],
            Note = report.Note,
        };
    }

    /// <summary>Parses a dataset's expectations, or returns null if it has none.</summary>
    public static DataExpectations? ParseExpectations(DatasetSnapshot? dataset) =>
        dataset?.Expectations is { } text
        && DataExpectations.TryParse(text, out var expected, out _)
            ? expected
            : null;

    /// <summary>Validates rows against expectations and an optional baseline.</summary>
    /// <param name="rows">The rows to check.</param>
    /// <param name="areAppended">Whether the rows are appended, in which case they must not duplicate existing rows.</param>
    /// <param name="before">The baseline version, or null to check only the declared expectations.</param>
    /// <exception cref="Contracts.InvalidInputException">The expectations do not match the schema.</exception>
    public async Task<DataReport> CheckAsync(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ShardRange> rows,
        bool areAppended,
        DatasetManifest? before,
        DataExpectations expected,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        if (rows.Count == 0)
            return new DataReport { Rows = 0, Against = before?.Id };

        List<IArtifactLease> leases = [];
        try
        {
            var news = await OpenAsync(rows, leases, cancellationToken);
            var earlier = before?.Shards.GetRanges() ?? rows;
            var olds = await OpenAsync(Sample(earlier), leases, cancellationToken);

            // Uniqueness is exact, so it reads all earlier rows instead of the sample.
            var needsAll =
                areAppended
                && before is not null
                && expected.Columns.Values.Any(column => column.Unique);
            var allOlds = needsAll ? await OpenAsync(earlier, leases, cancellationToken) : [];
            var report = await DedicatedThread.RunAsync(
                () =>
                    Check(
                        schema,
                        news,
                        areAppended && before is not null,
                        before?.Schema ?? schema,
                        (olds, allOlds),
                        expected,
                        cancellationToken
                    ) with
                    {
                        Against = before?.Id,
                    },
                cancellationToken
            );
            return RecordedUnits.AddAnomalies(
                report,
                schema,
                [.. rows.Select(range => range.Shard)],
                before?.Schema ?? [],
                expected
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    /// <summary>Infers an expectations document from a version's rows.</summary>
    public async Task<string> DescribeAsync(
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        List<IArtifactLease> leases = [];
        try
        {
            var files = await OpenAsync(
                Sample(dataset.Shards.GetRanges()),
                leases,
                cancellationToken
            );
            return await DedicatedThread.RunAsync(
                () =>
                {
                    var orders = new DateOrders(dataset.Schema);
                    var statistics = Sum(files, dataset.Schema, orders, cancellationToken);
                    using var check = new RowCheck(
                        new DataExpectations(),
                        dataset.Schema,
                        statistics,
                        expressions
                    );
                    return ExpectationsWriter.Write(
                        dataset.Id,
                        dataset.Schema,
                        statistics,
                        CountSample(check, files, dataset.Schema, cancellationToken),
                        orders.ToConditions()
                    );
                },
                cancellationToken
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    /// <summary>Counts the rows that two sets of rows share.</summary>
    /// <param name="schema">Columns that both have.</param>
    /// <param name="rows">The first set; memory grows with its rows.</param>
    /// <param name="others">The second set.</param>
    /// <param name="file">Restricts both to the rows from a file of this name, where shards record it; null compares all rows.</param>
    public async Task<RowOverlap> FindOverlapAsync(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ShardRange> rows,
        IReadOnlyList<ShardRange> others,
        string? file,
        CancellationToken cancellationToken
    )
    {
        List<IArtifactLease> leases = [];
        try
        {
            var first = await OpenAsync(rows, leases, cancellationToken);
            var second = await OpenAsync(others, leases, cancellationToken);
            return await DedicatedThread.RunAsync(
                () =>
                {
                    var overlap = new RowOverlap();
                    foreach (var batch in Batches(first))
                        overlap.Add(schema, batch);
                    foreach (var batch in Batches(second))
                        overlap.AddOther(schema, batch);
                    return overlap;
                },
                cancellationToken
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }

        IEnumerable<DatasetBatch> Batches(List<OpenRows> files) =>
            Read(files, schema, cancellationToken)
                .Where(batch => file is null || (batch.File ?? file) == file);
    }

    /// <summary>Recomputes column statistics, because the manifest's are per split and coarse for wide tables.</summary>
    private IReadOnlyList<ColumnStatistics> Sum(
        List<OpenRows> files,
        IReadOnlyList<DatasetColumn> schema,
        DateOrders? orders,
        CancellationToken cancellationToken
    )
    {
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        foreach (var batch in Read(files, schema, cancellationToken))
        {
            statistics.Add(batch with { Splits = new byte[batch.Rows] });
            orders?.Add(batch);
        }
        return statistics.ToStatistics()[0].Columns;
    }

    private DataReport Check(
        IReadOnlyList<DatasetColumn> schema,
        List<OpenRows> news,
        bool areAppended,
        IReadOnlyList<DatasetColumn> schemaBefore,
        (List<OpenRows> Sample, List<OpenRows> All) olds,
        DataExpectations expected,
        CancellationToken cancellationToken
    )
    {
        using var check = new RowCheck(
            expected,
            schemaBefore,
            Sum(olds.Sample, schemaBefore, orders: null, cancellationToken),
            expressions
        );
        var before = CountSample(check, olds.Sample, schemaBefore, cancellationToken);
        var counted = check.Count(schema, news.Sum(file => file.Rows), areAppended ? before : null);
        foreach (var batch in Read(news, schema, cancellationToken))
            counted.Add(batch);

        DatasetColumn[] unique =
        [
            .. schemaBefore.Where(column =>
                expected.Columns.GetValueOrDefault(column.Name) is { Unique: true }
            ),
        ];
        if (unique.Length > 0)
        {
            foreach (var batch in Read(olds.All, unique, cancellationToken))
                counted.AddEarlier(unique, batch);
        }
        return check.Compare(counted, schema, before);
    }

    private RowCounts CountSample(
        RowCheck check,
        List<OpenRows> files,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken cancellationToken
    )
    {
        var counts = check.Count(schema, files.Sum(file => file.Rows));
        foreach (var batch in Read(files, schema, cancellationToken))
            counts.Add(batch);
        return counts;
    }

    private IEnumerable<DatasetBatch> Read(
        List<OpenRows> files,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken cancellationToken
    )
    {
        foreach (var (path, skip, take) in files)
        {
            foreach (var batch in shards.ReadRows(path, schema, skip, take, withLines: true))
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return batch;
            }
        }
    }

    /// <summary>Selects evenly spaced parts of <see cref="MaxBaselineRows"/> rows in total, or all rows if there are no more.</summary>
    private static IReadOnlyList<ShardRange> Sample(IReadOnlyList<ShardRange> ranges)
    {
        var all = ranges.Sum(range => range.Rows);
        if (all <= MaxBaselineRows)
            return ranges;

        var step = all / (MaxBaselineRows / PartRows);
        List<ShardRange> parts = [];
        var first = 0L;
        foreach (var range in ranges)
        {
            for (var start = -(first % step); start < range.Rows; start += step)
            {
                var skip = Math.Max(0, start);
                var rows = Math.Min(range.Rows, start + PartRows) - skip;
                if (rows > 0)
                    parts.Add(
                        range with
                        {
                            Skip = range.Skip + skip,
                            Rows = rows,
                            Position = range.Position + skip,
                        }
                    );
            }
            first += range.Rows;
        }
        return parts;
    }

    private async Task<List<OpenRows>> OpenAsync(
        IReadOnlyList<ShardRange> files,
        List<IArtifactLease> leases,
        CancellationToken cancellationToken
    )
    {
        List<OpenRows> opened = [];
        foreach (var file in files)
        {
            leases.Add(await artifacts.AcquireAsync(file.Shard.Artifact, cancellationToken));
            opened.Add(new(leases[^1].Path, file.Skip, file.Rows));
        }
        return opened;
    }

    private sealed record OpenRows(string Path, long Skip, long Rows);
}
