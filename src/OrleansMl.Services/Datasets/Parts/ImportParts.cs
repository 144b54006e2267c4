using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Datasets.Parts;

/// <summary>Reads the parts of imports as shard jobs.</summary>
public sealed class ImportParts(
    ShardJobs jobs,
    IPartImporter importer,
    IArtifactStore store,
    IArtifactReferences references,
    TimeProvider time
)
{
    private const int BytesPerRow = 32;

    /// <summary>Returns the reader for one attempt.</summary>
    /// <param name="uploads">The stored files, by their local paths.</param>
    internal IImportParts For(
        string task,
        ErasedValues? erased,
        IReadOnlyDictionary<string, ArtifactId>? uploads = null
    ) => new Attempt(this, task, erased, uploads ?? new Dictionary<string, ArtifactId>());

    private async IAsyncEnumerable<ImportedPart?> ReadAsync(
        Attempt attempt,
        DatasetImportRequest request,
        IReadOnlyList<IReadOnlyList<DatasetSourceFile>> groups,
        IProgress<DatasetImportProgress>? progress,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        List<PartFile[]> parts =
        [
            .. groups.Select(files => files.Select(attempt.Describe).ToArray()),
        ];
        var bytes = parts.Sum(SizeOf);

        // A helper's disk would keep values that must not be stored, until the next garbage collection.
        var isShared =
            attempt.Erased is null
            && !request.PersonalData.ProtectsAny
            && jobs.WouldShare(SiloRoles.Train, bytes / BytesPerRow);
        var staged = isShared ? await StageAsync(parts, cancellationToken) : [];
        var stagedAt = time.GetUtcNow();

        // Another build may parse the same files differently.
        var common = Derivations.HashOf(
            $"{importer.GetType().Module.ModuleVersionId}",
            attempt.Erased?.Fingerprint ?? "",
            ToJson(request)
        );
        var job = new ShardJob<DatasetImportRequest, PartFile[]>(
            attempt.Task,
            request,
            parts.ConvertAll(part => new ShardInput<PartFile[]>(
                part,
                Derivations.HashOf(part.Select(KeyOf).Append(common)),
                SizeOf(part)
            ))
        )
        {
            SizePerRow = BytesPerRow,
            Role = isShared ? SiloRoles.Train : null,
        };

        var sum = new PartProgress(progress, bytes);
        using var worker = new LocalWorker(importer, request, sum);
        var next = 0;
        try
        {
            await foreach (
                var result in jobs.RunAsync(PartShards.Name, worker, job, cancellationToken)
            )
            {
                var part = parts[next++];
                sum.Report(
                    part,
                    result.Part?.Rows.Shards.Sum(shard => shard.Rows) ?? 0,
                    SizeOf(part)
                );
                yield return result.Part;
            }
        }
        finally
        {
            await DeleteAsync(staged, stagedAt);

            // The import falls back to one pass, or has failed.
            if (next < parts.Count && !cancellationToken.IsCancellationRequested)
                await ShardCache.ClearAsync(
                    references,
                    $"{job.TaskType}/{job.TaskId}",
                    CancellationToken.None
                );
        }
    }

    private static long SizeOf(PartFile[] part) => part.Sum(file => file.Bytes);

    // A stored file has another path on each silo, and any other may be replaced between attempts.
    private static string KeyOf(PartFile file) =>
        file.Content is null
            ? $"{ToJson(file)} {File.GetLastWriteTimeUtc(file.File.Path):O}"
            : ToJson(file with { File = file.File with { Path = "" } });

    private static string ToJson<T>(T value) =>
        JsonSerializer.Serialize(value, ContractsJson.Options);

    /// <summary>Stores the files that only this silo can read, and returns them.</summary>
    private async Task<List<ArtifactId>> StageAsync(
        List<PartFile[]> parts,
        CancellationToken cancellationToken
    )
    {
        List<ArtifactId> staged = [];
        foreach (var part in parts)
        {
            for (var i = 0; i < part.Length; i++)
            {
                if (part[i].Content is not null)
                    continue;

                await using var content = File.OpenRead(part[i].File.Path);
                staged.Add((await store.PutAsync(content, cancellationToken)).Id);
                part[i] = part[i] with { Content = staged[^1] };
            }
        }
        return staged;
    }

    // A file that another import has stored since then stays.
    private async Task DeleteAsync(List<ArtifactId> staged, DateTimeOffset stagedAt)
    {
        if (staged.Count == 0 || store is not IArtifactExpiry expiry)
            return;

        foreach (var file in await references.FindUnreferencedAsync(staged, CancellationToken.None))
            await expiry.DeleteOlderAsync(file, stagedAt, CancellationToken.None);
    }

    private sealed record Attempt(
        ImportParts Parts,
        string Task,
        ErasedValues? Erased,
        IReadOnlyDictionary<string, ArtifactId> Uploads
    ) : IImportParts
    {
        public PartFile Describe(DatasetSourceFile file) =>
            new(
                file,
                new FileInfo(file.Path).Length,
                Uploads.TryGetValue(file.Path, out var content) ? content : null
            );

        public IAsyncEnumerable<ImportedPart?> ReadAsync(
            DatasetImportRequest request,
            IReadOnlyList<IReadOnlyList<DatasetSourceFile>> parts,
            IProgress<DatasetImportProgress>? progress,
            CancellationToken cancellationToken
        ) => Parts.ReadAsync(this, request, parts, progress, cancellationToken);
    }

    private sealed class LocalWorker(
        IPartImporter importer,
        DatasetImportRequest request,
        PartProgress progress
    ) : IShardWorker<PartFile[], PartResult>
    {
        public async Task<PartResult> RunAsync(
            PartFile[] shard,
            CancellationToken cancellationToken
        ) =>
            new(
                await importer.ReadPartAsync(
                    request with
                    {
                        Files = [.. shard.Select(file => file.File)],
                    },
                    progress.Of(shard),
                    cancellationToken
                )
            );

        public void Dispose() { }
    }
}
