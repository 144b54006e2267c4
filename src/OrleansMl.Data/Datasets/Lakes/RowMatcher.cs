using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Fetches the shards of the rows to compare, and reads them off the thread pool.</summary>
internal sealed class RowMatcher(ILocalArtifacts artifacts, IOptions<DataOptions> options)
    : IRowMatcher
{
    public async Task<RowMatch?> MatchAsync(
        DatasetImportRequest request,
        IReadOnlyList<(ShardRange Rows, IReadOnlyList<DatasetColumn> Schema)> stale,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        if (stale.Sum(part => part.Rows.Rows) is var rows && rows > limits.MaxMatchedRows)
            throw new InvalidInputException(
                Invariant(
                    $"Dataset '{request.Name}': expected at most {limits.MaxMatchedRows:N0} rows from changed or removed files (Data:{nameof(limits.MaxMatchedRows)}), got {rows:N0}. Run a full sync (--full), or raise the limit."
                )
            );

        List<IArtifactLease> leases = [];
        try
        {
            foreach (var (range, _) in stale)
                leases.Add(await artifacts.AcquireAsync(range.Shard.Artifact, cancellationToken));

            var run = new MatchRun(
                [.. stale.Zip(leases, (part, lease) => (lease.Path, part.Rows, part.Schema))],
                limits,
                cancellationToken
            );
            return await DedicatedThread.RunAsync(() => Execute(run, request), cancellationToken);
        }
        catch (InvalidInputException error)
            when (request.PersonalData.ProtectsAny
                && PersonalText.Redact(error.Message) != error.Message
            )
        {
            throw Redact(error);
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    public async Task<IReadOnlyList<RowSet?>> MatchKeysAsync(
        IReadOnlyList<DatasetShard> stored,
        IReadOnlyList<DatasetShard> added,
        IReadOnlyList<DatasetColumn> key,
        CancellationToken cancellationToken
    )
    {
        HashSet<ulong> keys = [];
        foreach (var shard in added)
            keys.UnionWith(await HashAsync(shard, key, cancellationToken));

        List<RowSet?> matches = [];
        foreach (var shard in stored)
        {
            var rows = new RowSetBuilder();
            foreach (var (row, hash) in (await HashAsync(shard, key, cancellationToken)).Index())
            {
                if (keys.Contains(hash))
                    rows.Add(row);
            }
            matches.Add(rows.Count > 0 ? rows.ToSet() : null);
        }
        return matches;
    }

    private async Task<List<ulong>> HashAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    )
    {
        var hasher = new RowHasher(columns);
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => ShardReader.Read(file.Path, columns, 0, shard.Rows).SelectMany(Hash).ToList(),
            cancellationToken
        );

        IEnumerable<ulong> Hash(DatasetBatch batch)
        {
            ColumnBatch[] values = [.. batch.Columns];
            return Enumerable.Range(0, batch.Rows).Select(row => hasher.Hash(values, row));
        }
    }

    // The task stores and logs the error, so the original cannot be its inner exception.
    private static InvalidInputException Redact(Exception error) =>
        new(PersonalText.Redact(error.Message));

    private static RowMatch? Execute(MatchRun run, DatasetImportRequest request)
    {
        try
        {
            return run.Execute(request, isWhole: false);
        }
        catch (ReadAgainException)
        {
            return run.Execute(request, isWhole: true);
        }
    }
}
