using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>
/// Spreads an import's rows that are equal by chance over the splits. The verdict needs all rows, and a query cannot be read twice, so the
/// import's shards are rewritten. Existing rows never move.
/// </summary>
/// <param name="store">Stores a file and deletes it.</param>
internal sealed class RepeatSpreader(
    ILocalArtifacts artifacts,
    Func<string, CancellationToken, Task<(ArtifactId Id, long Bytes)>> store,
    string directory,
    CancellationToken cancellationToken
) : IDisposable
{
    private readonly Dictionary<ArtifactId, IArtifactLease> _leases = [];

    /// <summary>Returns the import's shards with their new splits; null if no row moved.</summary>
    /// <param name="added">The counts of the import's rows.</param>
    /// <param name="statistics">Receives the import's rows, if any moved.</param>
    public async Task<IReadOnlyList<DatasetShard>?> SpreadAsync(
        DatasetImportResult import,
        DatasetManifest? parent,
        CountedRows added,
        DatasetStatistics statistics
    )
    {
        if (parent is null && !added.Counts.HasRepeats)
            return null;

        await AcquireAsync(import.Shards);
        var history = await OpenHistoryAsync(parent, added.Counts.Rows);
        var run = new SpreadRun(import, parent, history, added, PathOf, cancellationToken);
        if (!await DedicatedThread.RunAsync(run.Analyze, cancellationToken))
            return null;

        DatasetShard[] shards = [.. import.Shards];
        List<DatasetShard> unchanged = [];
        foreach (var (index, shard) in import.Shards.Index())
        {
            if (
                await DedicatedThread.RunAsync(() => run.Assign(shard), cancellationToken)
                is not { } splits
            )
            {
                unchanged.Add(shard);
                continue;
            }
            var path = await DedicatedThread.RunAsync(
                () => Rewrite(shard, import.Schema, splits, statistics),
                cancellationToken
            );
            var (id, bytes) = await store(path, cancellationToken);
            shards[index] = shard with { Artifact = id, Bytes = bytes };
        }
        if (unchanged.Count == shards.Length)
            return null;

        return await DedicatedThread.RunAsync(
            () =>
            {
                foreach (var batch in unchanged.SelectMany(shard => Read(shard, import.Schema)))
                    statistics.Add(batch);
                return shards;
            },
            cancellationToken
        );
    }

    public void Dispose()
    {
        foreach (var lease in _leases.Values)
            lease.Dispose();
    }

    private async Task<RowHistory> OpenHistoryAsync(DatasetManifest? parent, long addedRows)
    {
        var existingRows = parent?.Rows ?? 0;
        var history = new RowHistory(parent?.Shards ?? [], existingRows, addedRows);
        try
        {
            await AcquireAsync(history.Shards);
            return history;
        }
        catch (Exception error) when (error is ArtifactNotFoundException or UnavailableException)
        {
            // An append must succeed while the silo that holds older rows is down, or an erasure replaces them.
            return new RowHistory([], existingRows, addedRows);
        }
    }

    private async Task AcquireAsync(IEnumerable<DatasetShard> shards)
    {
        foreach (var shard in shards.Where(shard => !_leases.ContainsKey(shard.Artifact)))
            _leases[shard.Artifact] = await artifacts.AcquireAsync(
                shard.Artifact,
                cancellationToken
            );
    }

    private string PathOf(DatasetShard shard) => _leases[shard.Artifact].Path;

    private IEnumerable<DatasetBatch> Read(DatasetShard shard, IReadOnlyList<DatasetColumn> schema)
    {
        foreach (
            var batch in ShardReader.Read(PathOf(shard), schema, 0, long.MaxValue, withLines: true)
        )
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return batch;
        }
    }

    private string Rewrite(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> schema,
        byte[] splits,
        DatasetStatistics statistics
    )
    {
        var path = Path.Combine(directory, "spread.parquet");
        ShardWriter? writer = null;
        try
        {
            var start = 0;
            foreach (var batch in Read(shard, schema))
            {
                var moved = batch with { Splits = splits[start..(start + batch.Rows)] };
                start += batch.Rows;
                statistics.Add(moved);
                writer ??= new ShardWriter(path, schema, batch.Lines is not null);
                writer.Write(moved);
            }
            writer?.Close();
        }
        finally
        {
            writer?.Dispose();
        }
        return path;
    }
}
