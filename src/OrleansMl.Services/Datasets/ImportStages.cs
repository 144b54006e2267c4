using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets.Parts;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Validation;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>The stages that imports of files and imports through connections share.</summary>
internal sealed class ImportStages(
    IGrainFactory grains,
    IDatasetImporter importer,
    DataValidation validation,
    ImportSuppression? suppression,
    PrivateDatasets privateDatasets,
    IShardMerger? merger,
    TimeProvider time
)
{
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMilliseconds(250);

    public ImportParts? Parts { get; init; }

    public async Task<ErasedValues?> FindErasedAsync(ImportSpec import, CancellationToken stop) =>
        suppression is null ? null : await suppression.FindAsync(import.Dataset, stop);

    public Task<RepeatHandling> ChooseRepeatsAsync(
        ImportSpec import,
        CancellationToken cancellationToken
    ) => ImportRequests.ChooseRepeatsAsync(import.Dataset, privateDatasets, cancellationToken);

    public async Task<DatasetImportResult> ReadAsync(
        DatasetImportRequest request,
        WorkContext<ImportSpec, ImportedDataset> work,
        CancellationToken stop
    )
    {
        using var rejected = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var progress = new Newest();
        var import = importer.ImportAsync(request, progress, rejected.Token);
        try
        {
            DatasetImportProgress? reported = null;
            bool hasEnded;
            do
            {
                // Check completion first, so that the final progress is reported too.
                hasEnded = import.IsCompleted;
                if (progress.Value != reported && progress.Value is { } newest)
                {
                    reported = newest;
                    await work.ReportAsync(
                        new WorkProgress
                        {
                            Done = request.Rows is null ? newest.BytesRead : newest.Rows,
                            Total = request.Rows is null ? newest.BytesTotal : null,
                            Unit = request.Rows is null ? "bytes" : ImportWork.Rows,
                            Counts = new Dictionary<string, long>
                            {
                                [ImportWork.Rows] = newest.Rows,
                            },
                        }
                    );
                }
                await TimedWait.ForAsync(import, ReportPeriod, time, stop);
            } while (!hasEnded);
        }
        finally
        {
            // However reporting ended, the import must stop reading the files before this returns.
            if (!import.IsCompleted)
                await rejected.CancelAsync();
            await ((Task)import).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await import;
    }

    /// <summary>Returns null if the rows must be read again, because an erasure that was requested in the meantime cannot see them.</summary>
    public async Task<DatasetImportResult?> CleanAsync(
        ImportSpec import,
        DatasetImportResult result,
        DatasetManifest? parent,
        ErasedValues? erased,
        CancellationToken stop
    )
    {
        if (await FindErasedAsync(import, stop) != erased)
            return null;

        return erased is null
            ? result
            : await suppression!.CleanAsync(result, parent, erased, stop);
    }

    /// <summary>Checks the new rows against the dataset's expectations, and returns the commit with the verdict.</summary>
    public async Task<DatasetCommit> ValidateAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        DatasetManifest? parent,
        DatasetImportResult result,
        DatasetOrigin? origin,
        CancellationToken stop
    )
    {
        var grain = grains.GetGrain<IDatasetGrain>(work.Document.Dataset);
        var dataset = await grain.GetAsync(stop);
        // A sync may have removed rows from the parent, which must not count as duplicates of their replacements.
        var verdict = await validation.ValidateAsync(
            parent is { Rows: > 0 } && dataset?.Latest?.Id == parent.Id
                ? dataset with
                {
                    Latest = parent,
                }
                : dataset,
            result.Schema,
            result.Shards,
            areAppended: parent is { Rows: > 0 },
            stop
        );
        verdict = await RewrittenFiles.CheckAsync(
            validation,
            work.Document.Files,
            parent,
            result,
            verdict,
            stop
        );

        return new DatasetCommit
        {
            CommandId = work.Document.Options.CommandId ?? work.Id,
            IsImport = true,
            Origin = result.TableVersion is { } table
                ? (origin ?? new() { Hash = Derivations.HashOf("table", work.Id) }) with
                {
                    TableVersion = table,
                }
                : origin,
            AppendTo = parent?.Id.Version,
            ParentErasedAt = parent?.ErasedAt,
            Schema = result.Schema,
            NewShards = result.Shards,
            ImagePacks = result.ImagePacks,
            ParentShards = await MergeAsync(parent, result, verdict, stop) ?? result.ParentShards,
            Splits = result.Splits,
            Statistics = result.Statistics,
            Source = result.Source,
            Reading =
            [
                .. result.Reading.Where(note => !IsAnomaly(note)),
                .. ImportProtection.DescribeEarlierVersions(dataset, result.PersonalData),
                .. (verdict?.Anomalies ?? []).Select(anomaly =>
                    $"{(anomaly.Blocks ? "blocked" : "warning")}: {anomaly.Text}"
                ),
                .. verdict?.Note is { } skipped ? [skipped] : Array.Empty<string>(),
            ],
            Form = result.Form ?? parent?.Form,
            PersonalData = result.PersonalData,
            Verdict = verdict,
        };

        // Both the reader and validation report a changed unit.
        bool IsAnomaly(string note) =>
            verdict?.Anomalies.Any(anomaly => note == $"warning: {anomaly.Text}") is true;
    }

    public async Task<ImportedDataset> CommitAsync(
        string dataset,
        DatasetCommit commit,
        CancellationToken stop
    )
    {
        var grain = grains.GetGrain<IDatasetGrain>(dataset);
        var manifest = await GrainRetry.CallAsync(
            () => grain.CommitAsync(commit, stop),
            time,
            stop
        );
        return new ImportedDataset(manifest.Id);
    }

    /// <summary>Merges the small shards that an append inherits. Its own rows keep their own shards, until a later append.</summary>
    private async Task<IReadOnlyList<DatasetShard>?> MergeAsync(
        DatasetManifest? parent,
        DatasetImportResult result,
        DatasetVerdict? verdict,
        CancellationToken stop
    )
    {
        if (merger is null || parent is null || verdict is { IsBlocked: true })
            return null;

        var inherited = parent with
        {
            Schema = result.Schema,
            Shards = result.ParentShards ?? parent.Shards,
            Splits = result.Splits,
            Statistics = result.Statistics,
        };
        return await merger.MergeAsync(inherited, stop);
    }

    private sealed class Newest : IProgress<DatasetImportProgress>
    {
        private readonly Lock _lock = new();
        private DatasetImportProgress? _value;

        public DatasetImportProgress? Value
        {
            get
            {
                lock (_lock)
                    return _value;
            }
        }

        public void Report(DatasetImportProgress value)
        {
            lock (_lock)
                _value = value;
        }
    }
}
