using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets;

/// <summary>Runs one pass over an import's rows on a dedicated thread, and stores the shards as they close.</summary>
internal sealed class FileImporter(IShardSink sink)
{
    public async Task<DatasetImportResult> ImportAsync(
        ImportRun run,
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reading = DedicatedThread.RunAsync(
            () => run.Execute(stop.Token),
            CancellationToken.None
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

            return new DatasetImportResult(
                schema,
                shards,
                run.Hashes?.Policy ?? request.Splits,
                statistics,
                string.Join(", ", request.Files.Select(f => f.Name))
            )
            {
                Reading = [.. source.Reading, .. imageNotes],
                ImagePacks = DatasetSchemas.HasImageFiles(schema) ? packs : null,
                SkippedColumns = source.SkippedColumns,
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

    /// <summary>Stores a file and deletes it.</summary>
    public async Task<(ArtifactId Id, long Bytes)> StoreAsync(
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
}
