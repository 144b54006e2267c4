using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Validation;

namespace OrleansMl.Services.Validation;

/// <summary>Reads the new rows of a data set and some of those before, and says in what they differ.</summary>
public sealed class DataValidation(
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IRowExpressions expressions
)
{
    /// <summary>Rows before that new ones are compared with; of more, parts from all over the data set.</summary>
    private const long MostBefore = 200_000;

    private const long PartRows = 2_000;

    // They ride in the data set's state and in manifests.
    private const int MostKept = 50;

    /// <summary>Decides about rows that are about to come in; null where the data set expects nothing.</summary>
    /// <param name="dataset">The data set; null: it is new.</param>
    /// <param name="schema">The rows' columns.</param>
    /// <param name="rows">Their files.</param>
    /// <param name="areAppended">Whether they are added to those before, so that they must not repeat them.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<DatasetVerdict?> JudgeAsync(
        DatasetSnapshot? dataset,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> rows,
        bool areAppended,
        CancellationToken cancellationToken
    ) =>
        Expected(dataset) is { } expected
            ? VerdictOf(
                0,
                await CheckAsync(
                    schema,
                    rows,
                    areAppended,
                    dataset!.Latest,
                    expected,
                    cancellationToken
                )
            )
            : null;

    /// <summary>What a check means for a version.</summary>
    public static DatasetVerdict VerdictOf(int version, DataReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        return new DatasetVerdict
        {
            Version = version,
            IsBlocked = report.IsBlocked,
            Anomalies = [.. report.Anomalies.Take(MostKept)],
        };
    }

    /// <summary>What a data set expects of new rows; null: nothing.</summary>
    public static DataExpectations? Expected(DatasetSnapshot? dataset) =>
        dataset?.Expectations is { } text
        && DataExpectations.TryParse(text, out var expected, out _)
            ? expected
            : null;

    /// <summary>Checks rows.</summary>
    /// <param name="schema">Their columns.</param>
    /// <param name="rows">Their files.</param>
    /// <param name="areAppended">Whether they are added to those before, so that they must not repeat them.</param>
    /// <param name="before">What they are compared with; null: nothing, so that only what the document says counts.</param>
    /// <param name="expected">The document.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="Contracts.InvalidInputException">The document doesn't fit the columns.</exception>
    public async Task<DataReport> CheckAsync(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> rows,
        bool areAppended,
        DatasetManifest? before,
        DataExpectations expected,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        List<IArtifactLease> leases = [];
        try
        {
            var news = await OpenAsync(rows, leases, cancellationToken);
            var olds = before is null
                ? news
                : await OpenAsync(before.Shards, leases, cancellationToken);
            return await OffPoolAsync(
                () =>
                    Check(
                        schema,
                        news,
                        areAppended && before is not null,
                        before?.Schema ?? schema,
                        olds,
                        expected,
                        cancellationToken
                    ) with
                    {
                        Against = before?.Id,
                    },
                cancellationToken
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    /// <summary>Writes down what a version's rows are, as a document of expectations.</summary>
    /// <param name="dataset">The version.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<string> DescribeAsync(
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        List<IArtifactLease> leases = [];
        try
        {
            var files = await OpenAsync(dataset.Shards, leases, cancellationToken);
            return await OffPoolAsync(
                () =>
                {
                    var orders = new DateOrders(dataset.Schema);
                    var statistics = Sum(files, dataset.Schema, orders, cancellationToken);
                    return ExpectationsWriter.Write(
                        dataset.Id,
                        dataset.Schema,
                        statistics,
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

    /// <summary>What is known of the columns: more than the manifest has, where it is by split, and of many columns has few points.</summary>
    private IReadOnlyList<ColumnStatistics> Sum(
        List<(string Path, long Rows)> files,
        IReadOnlyList<DatasetColumn> schema,
        DateOrders? orders,
        CancellationToken cancellationToken
    )
    {
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        foreach (var batch in Read(files, schema, MostBefore, cancellationToken))
        {
            statistics.Add(batch with { Splits = new byte[batch.Rows] });
            orders?.Add(batch);
        }
        return statistics.ToStatistics()[0].Columns;
    }

    private static Task<T> OffPoolAsync<T>(Func<T> run, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(
            run,
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    private DataReport Check(
        IReadOnlyList<DatasetColumn> schema,
        List<(string Path, long Rows)> news,
        bool areAppended,
        IReadOnlyList<DatasetColumn> schemaBefore,
        List<(string Path, long Rows)> olds,
        DataExpectations expected,
        CancellationToken cancellationToken
    )
    {
        var most = Math.Min(MostBefore, olds.Sum(file => file.Rows));
        using var check = new RowCheck(
            expected,
            schemaBefore,
            Sum(olds, schemaBefore, orders: null, cancellationToken),
            expressions
        );
        var before = check.Count(schemaBefore, most);
        foreach (var batch in Read(olds, schemaBefore, MostBefore, cancellationToken))
            before.Add(batch);
        var counted = check.Count(schema, news.Sum(file => file.Rows), areAppended ? before : null);
        foreach (var batch in Read(news, schema, long.MaxValue, cancellationToken))
            counted.Add(batch);
        return check.Compare(counted, schema, before);
    }

    private IEnumerable<DatasetBatch> Read(
        List<(string Path, long Rows)> files,
        IReadOnlyList<DatasetColumn> schema,
        long most,
        CancellationToken cancellationToken
    )
    {
        var all = files.Sum(file => file.Rows);
        // Every so many rows a part begins; where all are read, the parts touch.
        var step = all <= most ? long.MaxValue : all / (most / PartRows);
        foreach (var (path, rows) in files)
        {
            for (var skip = 0L; skip < rows; skip += step == long.MaxValue ? rows : step)
            {
                var take = step == long.MaxValue ? rows : PartRows;
                foreach (var batch in shards.ReadRows(path, schema, skip, take, withLines: true))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    yield return batch;
                }
            }
        }
    }

    private async Task<List<(string Path, long Rows)>> OpenAsync(
        IReadOnlyList<DatasetShard> files,
        List<IArtifactLease> leases,
        CancellationToken cancellationToken
    )
    {
        List<(string, long)> opened = [];
        foreach (var file in files)
        {
            leases.Add(await artifacts.AcquireAsync(file.Artifact, cancellationToken));
            opened.Add((leases[^1].Path, file.Rows));
        }
        return opened;
    }
}
