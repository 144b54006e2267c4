using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Features;

/// <summary>Builds a training set by a point-in-time join: each row gets only the feature values known at its timestamp.</summary>
public sealed class TrainingSetWork(
    IGrainFactory grains,
    FeatureViews views,
    IDatasetReader reader,
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    TimeProvider time
) : IWork<TrainingSetDocument, TrainingSet>, IDerivedWork<TrainingSetDocument, TrainingSet>
{
    public const string Kind = "training-set";

    /// <summary>Is raised when the same inputs would give other values, so that cached training sets are computed again.</summary>
    public const int Version = 3;

    // The bytes of a shard's rows joined at a time.
    private const int TogetherBytes = 64 << 20;

    public static WorkTraits Traits =>
        new() { Title = "Join features to", SubjectPage = "datasets/{subject}" };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        TrainingSetDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var pins = new FeaturePins();
        // Reject invalid documents before queueing.
        await ResolveAsync(document, pins, cancellationToken);
        return pins.Things;
    }

    /// <inheritdoc/>
    public async Task<bool> IsReusableAsync(TrainingSet result, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(result);
        return await grains
            .GetGrain<IDatasetGrain>(result.Dataset.Name)
            .GetVersionAsync(result.Dataset.Version, cancellationToken)
            is not null;
    }

    /// <inheritdoc/>
    public async Task<TrainingSet> RunAsync(
        WorkContext<TrainingSetDocument, TrainingSet> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var document = work.Document;
        var (rows, met) = await ResolveAsync(document, new FeaturePins(work.MadeOf), stop);
        List<JoinedView> joined = [];
        try
        {
            foreach (var (view, columns) in met)
                joined.Add(await views.JoinAsync(view, columns, rows.Schema, rows, stop));
            IReadOnlyList<DatasetColumn> schema =
            [
                .. rows.Schema,
                .. joined.SelectMany(view => view.Columns),
            ];
            var parts = await JoinAsync(work, rows, document.Time, joined, schema, stop);
            List<string> notes = [.. joined.Select(view => view.Note).OfType<string>()];
            var manifest = await GrainRetry.CallAsync(
                () =>
                    grains
                        .GetGrain<IDatasetGrain>(document.Output)
                        .CommitAsync(
                            CommitOf(work.Id, rows, document, met, schema, parts, notes),
                            stop
                        ),
                time,
                stop
            );
            return new TrainingSet(manifest.Id, notes);
        }
        finally
        {
            joined.ForEach(view => view.Dispose());
        }
    }

    private static DatasetCommit CommitOf(
        string id,
        DatasetManifest rows,
        TrainingSetDocument document,
        IReadOnlyList<(ResolvedFeatureView View, IReadOnlyList<DatasetColumn> Columns)> met,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<JoinedShard> parts,
        IReadOnlyList<string> notes
    )
    {
        var statistics = parts[0].Statistics;
        foreach (var part in parts.Skip(1))
            statistics = DatasetStatistics.Combine(
                statistics,
                part.Statistics,
                new StatisticsLimits()
            );
        return new DatasetCommit
        {
            CommandId = $"work/{id}",
            Schema =
            [
                .. schema.Select(
                    (column, i) => column with { Nullable = parts.Any(part => part.HasMissing[i]) }
                ),
            ],
            NewShards =
            [
                .. parts.Zip(
                    rows.Shards,
                    (part, source) => part.Shard with { SourceVersion = source.SinceVersion }
                ),
            ],
            Splits = rows.Splits,
            Statistics = statistics,
            Source = document.Time is null
                ? $"{rows.Id} with features"
                : $"{rows.Id} joined point-in-time on '{document.Time}'",
            Reading = notes,
            ImagePacks = rows.ImagePacks,
            Form = rows.Form,
            Origin = new DatasetOrigin
            {
                Hash = Derivations.HashOf([Kind, id]),
                Time = document.Time,
                Datasets =
                [
                    rows.Id,
                    .. met.Select(view => view.View.Root).OfType<DatasetVersionId>(),
                ],
            },
        };
    }

    private async Task<(
        DatasetManifest Rows,
        IReadOnlyList<(ResolvedFeatureView View, IReadOnlyList<DatasetColumn> Columns)> Views
    )> ResolveAsync(
        TrainingSetDocument document,
        FeaturePins pins,
        CancellationToken cancellationToken
    )
    {
        var rows =
            await grains
                .GetGrain<IDatasetGrain>(document.Dataset.Name)
                .GetVersionAsync(pins.Next ?? document.Dataset.Version, cancellationToken)
            ?? throw new NotFoundException(
                $"Dataset {document.Dataset} was not found. Import it first."
            );
        pins.Add(LineageNodeIds.Of(rows.Id));
        if (document.Time is { } moment)
            FeatureColumns.Date($"{rows.Id}", rows.Schema, moment);
        List<(ResolvedFeatureView, IReadOnlyList<DatasetColumn>)> met = [];
        HashSet<string> names = [.. rows.Schema.Select(column => column.Name)];
        foreach (var selection in document.Features)
        {
            var view = await views.FindAsync(selection, pins, cancellationToken);
            if (document.Time is null && view.IsTimed)
                throw new InvalidInputException(
                    $"time: this setting is required, because the features of {view.Id} change over time. Set it to the timestamp column of {rows.Id}."
                );
            var columns = FeatureViews.Added(selection, view, rows, document.Time);
            if (columns.FirstOrDefault(column => !names.Add(column.Name)) is { } twice)
                throw new InvalidInputException(
                    $"Column '{twice.Name}' would occur twice in the training set. Set 'prefix' on one of the feature views to make the column names unique."
                );
            met.Add((view, columns));
        }
        return (rows, met);
    }

    /// <summary>Joins shards in parallel, one per CPU.</summary>
    private async Task<IReadOnlyList<JoinedShard>> JoinAsync(
        WorkContext<TrainingSetDocument, TrainingSet> work,
        DatasetManifest rows,
        string? moment,
        IReadOnlyList<JoinedView> views,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken stop
    )
    {
        var parts = new JoinedShard[rows.Shards.Count];
        var done = 0L;
        using var reportLock = new SemaphoreSlim(1);
        await Parallel.ForEachAsync(
            Enumerable.Range(0, parts.Length),
            new ParallelOptions
            {
                CancellationToken = stop,
                MaxDegreeOfParallelism = Environment.ProcessorCount,
            },
            async (i, token) =>
            {
                using var file = await artifacts.AcquireAsync(rows.Shards[i].Artifact, token);
                var (batches, statistics) = await ScoringCalls.OffPoolAsync(
                    () => Join(rows, file.Path, moment, views, schema, token),
                    token
                );
                parts[i] = new JoinedShard(
                    await shards.StoreAsync(schema, batches, token),
                    statistics.ToStatistics(),
                    [.. schema.Select((_, column) => statistics.HasMissing(column))]
                );
                await reportLock.WaitAsync(token);
                try
                {
                    done += parts[i].Shard.Rows;
                    await work.ReportAsync(done, rows.Rows, "rows");
                }
                finally
                {
                    reportLock.Release();
                }
            }
        );
        return parts;
    }

    private (List<DatasetBatch>, DatasetStatistics) Join(
        DatasetManifest rows,
        string path,
        string? moment,
        IReadOnlyList<JoinedView> views,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken stop
    )
    {
        string[] names = [.. rows.Schema.Select(column => column.Name)];
        var moments = Array.IndexOf(names, moment);
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        List<DatasetBatch> read = [];
        foreach (var batch in reader.ReadShard(path, rows.Schema, names))
        {
            stop.ThrowIfCancellationRequested();
            read.Add(batch);
        }
        List<DatasetBatch> batches = [];
        // Large chunks improve key locality, but are bounded in bytes because images are large.
        foreach (var some in read.Chunk(Math.Max(1, TogetherBytes / BytesOf(rows, read))))
        {
            var count = some.Sum(batch => batch.Rows);
            List<ColumnBatch> columns =
            [
                .. names.Select(
                    (_, i) => ColumnBatch.Join([.. some.Select(batch => batch.Columns[i])])
                ),
            ];
            var requested = new FeatureRequestRows(
                rows.Schema,
                [.. columns],
                count,
                moments < 0 ? null : columns[moments]
            );
            // Blocking is safe on this dedicated thread. Only model predictions are asynchronous.
            foreach (var view in views)
                columns.AddRange(
                    view.ReadAsync(requested, stop)
                        .AsTask()
                        .GetAwaiter()
                        .GetResult()
                        .Select(column =>
                            column.Vectors is null ? column : column with { Missing = null }
                        )
                );
            stop.ThrowIfCancellationRequested();
            var joined = new DatasetBatch(
                count,
                [.. some.SelectMany(batch => batch.Splits[..batch.Rows])],
                columns
            );
            statistics.Add(joined);
            batches.Add(joined);
        }
        return (batches, statistics);
    }

    private static int BytesOf(DatasetManifest rows, List<DatasetBatch> read) =>
        (int)
            Math.Clamp(
                rows.Bytes / Math.Max(1, rows.Rows) * (read.Count == 0 ? 1 : read[0].Rows),
                1,
                TogetherBytes
            );

    private sealed record JoinedShard(
        DatasetShard Shard,
        IReadOnlyList<SplitStatistics> Statistics,
        bool[] HasMissing
    );
}
