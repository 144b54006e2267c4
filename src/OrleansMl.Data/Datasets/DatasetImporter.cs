using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Splitting;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Imports on a dedicated thread and stores shards as they close. A failed import creates no dataset. Its shards are left to garbage collection
/// rather than deleted, since another dataset may share their content.
/// </summary>
internal sealed class DatasetImporter(
    IShardSink sink,
    IDatasetResplitter resplitter,
    ILocalArtifacts artifacts,
    IOptions<DataOptions> options
) : IDatasetImporter
{
    public async Task<DatasetImportResult> ImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        using var folders = new TableFolders(options.Value);
        var files = await folders.ExpandAsync(request, cancellationToken);
        return folders.Describe(
            await ImportFilesAsync(files, progress, cancellationToken),
            request
        );
    }

    private async Task<DatasetImportResult> ImportFilesAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        request = request with { Splits = SplitColumns.Resolve(request.Splits, request.AppendTo) };
        Check(request, limits);
        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        var known = await KnownImages.ReadAsync(request.AppendTo, artifacts, cancellationToken);
        var forecast = await Task.Factory.StartNew(
            () => BoundaryForecast.Apply(request, limits, cancellationToken),
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        using var run = new ImportRun(
            request with
            {
                Splits = forecast,
            },
            limits,
            directory.Path,
            known,
            progress
        );
        var result = await ImportAsync(run, request, cancellationToken);
        if (SplitColumns.DescribeChange(request.Splits, request.AppendTo) is { } warning)
            result = result with { Reading = [.. result.Reading, warning] };
        if (result.Shards.Count > 0 && run.Hashes?.Counts is { } counts)
        {
            using var spreader = new RepeatSpreader(
                artifacts,
                StoreAsync,
                directory.Path,
                cancellationToken
            );
            var added = new DatasetStatistics(result.Schema, limits.StatisticsLimits);
            if (await spreader.SpreadAsync(result, request.AppendTo, counts, added) is { } spread)
                return result with
                {
                    Shards = spread,
                    Splits = result.Splits with { SpreadsRepeats = true },
                    Statistics = run.Recount(added),
                };
        }
        if (result.Shards.Count == 0 || !SplitColumns.DecideSplits(result.Splits))
            return result;

        var split = await resplitter.ResplitAsync(
            new(request.Name, result.Schema, request.Splits, request.AppendTo, result.Shards)
            {
                Statistics = request.AppendTo is null ? result.Statistics : null,
            },
            cancellationToken
        );
        return result with
        {
            Shards = split.AddedShards,
            ParentShards = request.AppendTo is null ? null : split.ParentShards,
            Splits = split.Splits,
            Statistics = split.Statistics,
            Reading = [.. result.Reading, .. split.Notes],
        };
    }

    private async Task<DatasetImportResult> ImportAsync(
        ImportRun run,
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reading = Task.Factory.StartNew(
            () => run.Execute(stop.Token),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            var (shards, packs) = await StoreAsync(run, request.AppendTo, cancellationToken);
            var (schema, statistics, source) = await reading;
            var imageNotes = request.PersonalData.ProtectsAny
                ? run.ImageNotes.Select(PersonalText.Redact)
                : run.ImageNotes;
            if (shards.Count == 0)
                return new(schema, [], request.Splits, [], Source: "")
                {
                    Reading = [.. source.Reading, .. imageNotes],
                };

            var units = source.Units;
            return new DatasetImportResult(
                schema,
                shards.ConvertAll(shard => shard with { Units = units }),
                run.Hashes?.Policy ?? request.Splits,
                statistics,
                string.Join(", ", request.Files.Select(f => f.Name))
            )
            {
                Reading =
                [
                    .. source.Reading,
                    .. imageNotes,
                    .. ImageNames.FindPathColumns(schema, statistics),
                    .. Spellings.Notes(schema, statistics),
                    .. KeyWarnings.Of(request.Splits, statistics),
                ],
                ImagePacks = DatasetSchemas.HasImageFiles(schema) ? packs : null,
                Form = source.Form,
                Layout = source.Layout,
                PersonalData =
                [
                    .. source.Columns.UnionBy(request.AppendTo?.PersonalData ?? [], c => c.Column),
                ],
            };
        }
        finally
        {
            // Wait for the thread regardless of its outcome: it owns files in the folder that is deleted next.
            await stop.CancelAsync();
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<(List<DatasetShard>, List<ImagePack>)> StoreAsync(
        ImportRun run,
        DatasetManifest? parent,
        CancellationToken cancellationToken
    )
    {
        List<DatasetShard> shards = [];
        List<ImagePack> packs = [.. parent?.ImagePacks ?? []];
        await foreach (var output in run.Outputs.ReadAllAsync(cancellationToken))
        {
            if (output is ImportOutput.Shard(var path, var rows) closed)
            {
                var (id, bytes) = await StoreAsync(path, cancellationToken);
                shards.Add(
                    new DatasetShard
                    {
                        Artifact = id,
                        Rows = rows,
                        Bytes = bytes,
                        SinceVersion = (parent?.Id.Version ?? 0) + 1,
                        Runs = closed.Runs,
                    }
                );
            }
            else if (output is ImportOutput.Pack(var files))
            {
                var (content, bytes) = await StoreAsync(files.ContentPath, cancellationToken);
                var (index, _) = await StoreAsync(files.IndexPath, cancellationToken);
                packs.Add(
                    new ImagePack
                    {
                        Content = content,
                        Index = index,
                        Bytes = bytes,
                    }
                );
            }
            else
                shards.Clear();
            run.OnShardStored();
        }
        return (shards, packs);
    }

    private async Task<(ArtifactId Id, long Bytes)> StoreAsync(
        string path,
        CancellationToken cancellationToken
    )
    {
        await using var file = new FileStream(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.None,
            1,
            FileOptions.Asynchronous | FileOptions.SequentialScan | FileOptions.DeleteOnClose
        );
        return await sink.StoreAsync(file, cancellationToken);
    }

    private static void Check(DatasetImportRequest request, DataOptions limits)
    {
        SplitAssigner.Check(request.Splits);
        if (request is { Files.Count: 0, Rows: null })
            throw new InvalidInputException(
                $"Dataset '{request.Name}': expected at least one file to import, got none."
            );
        if (request.Files.FirstOrDefault(f => !File.Exists(f.Path)) is { } gone)
            throw new InvalidInputException(
                $"{gone.Name}: the file was not found or is not readable."
            );
        if (request.Files.Count > limits.MaxFiles)
            throw new InvalidInputException(
                Invariant(
                    $"Dataset '{request.Name}': expected at most {limits.MaxFiles} files (Data:{nameof(DataOptions.MaxFiles)}), got {request.Files.Count}."
                )
            );
    }
}
