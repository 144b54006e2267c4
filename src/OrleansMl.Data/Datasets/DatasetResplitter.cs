using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;

namespace OrleansMl.Data.Datasets;

/// <summary>Fetches the shards, runs a <see cref="ResplitRun"/> off the thread pool and stores the shards that it rewrote.</summary>
internal sealed class DatasetResplitter(
    IShardSink sink,
    ILocalArtifacts local,
    IOptions<DataOptions> options
) : IDatasetResplitter
{
    public async Task<ResplitResult> ResplitAsync(
        IReadOnlyList<DatasetColumn> schema,
        SplitPolicy policy,
        DatasetManifest? parent,
        IReadOnlyList<DatasetShard> added,
        CancellationToken cancellationToken
    )
    {
        // Without a time column, existing rows never change their split and need not be read.
        var existing = policy.Time is null ? [] : parent?.Shards ?? [];
        DatasetShard[] shards = [.. existing, .. added];
        var limits = options.Value;
        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        List<IArtifactLease> leases = [];
        try
        {
            foreach (var shard in shards)
                leases.Add(await local.AcquireAsync(shard.Artifact, cancellationToken));
            var run = await OffPoolAsync(() =>
                new ResplitRun(
                    schema,
                    policy,
                    parent?.Statistics ?? [],
                    [.. leases.Select((lease, i) => (lease.Path, i >= existing.Count))],
                    limits.StatisticsLimits,
                    cancellationToken
                )
            );

            var path = Path.Combine(directory.Path, "0.parquet");
            for (var i = 0; i < shards.Length; i++)
            {
                if (await OffPoolAsync(() => run.Rewrite(i, path)))
                    shards[i] = await StoreAsync(shards[i], path, cancellationToken);
            }

            var statistics = run.ToStatistics();
            return new ResplitResult(
                run.Policy,
                policy.Time is null ? parent?.Shards ?? [] : shards[..existing.Count],
                shards[existing.Count..],
                statistics,
                run.Report.ToNotes(statistics)
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }

        Task<T> OffPoolAsync<T>(Func<T> work) =>
            Task.Factory.StartNew(
                work,
                cancellationToken,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
    }

    private async Task<DatasetShard> StoreAsync(
        DatasetShard original,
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
        var stored = await sink.StoreAsync(file, cancellationToken);
        return original with { Artifact = stored.Id, Bytes = stored.Bytes };
    }
}
