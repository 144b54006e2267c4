using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Voters;

namespace OrleansMl.Labeling.Votes;

/// <summary>Provides the votes of a labeling's functions, and computes only those that are not cached.</summary>
public sealed class LabelingVotes(VoteCache cache, LabelingRowReader reader)
{
    // Each thread prepares its own copy of the functions.
    private const int MaxThreads = 8;

    /// <summary>Returns the votes of all functions, or null unless all are cached.</summary>
    public async Task<IReadOnlyList<FunctionVotes>?> FindAsync(
        ResolvedLabeling resolved,
        CancellationToken cancellationToken
    )
    {
        var entries = await cache.ListAsync(resolved.Labeling.Name, cancellationToken);
        var functions = await LoadAsync(resolved, entries, cancellationToken);
        return functions.Exists(function => function.MissingRows > 0)
            ? null
            : functions.ConvertAll(function => function.Join());
    }

    /// <summary>Returns the votes of all functions.</summary>
    /// <param name="resolved">The labeling.</param>
    /// <param name="progress">Receives the number of votes computed so far and their total; may be null.</param>
    /// <exception cref="InvalidInputException">A function fails; the message names it.</exception>
    public async Task<IReadOnlyList<FunctionVotes>> GetAsync(
        ResolvedLabeling resolved,
        Func<long, long, Task>? progress,
        CancellationToken cancellationToken
    )
    {
        var entries = await cache.ListAsync(resolved.Labeling.Name, cancellationToken);
        var functions = await LoadAsync(resolved, entries, cancellationToken);
        var stale = functions.FindAll(function => function.MissingRows > 0);
        if (stale.Count == 0)
            return functions.ConvertAll(function => function.Join());

        var done = 0L;
        var total = stale.Sum(function => function.MissingRows);
        using var reporting = new SemaphoreSlim(1);
        var pending = new ConcurrentQueue<DatasetShard>(
            resolved
                .Dataset.Shards.DistinctBy(shard => shard.Artifact)
                .Where(shard => stale.Exists(function => function.Lacks(shard)))
        );
        await Parallel.ForAsync(
            0,
            Math.Min(pending.Count, Math.Min(Environment.ProcessorCount, MaxThreads)),
            cancellationToken,
            async (_, stop) => await ComputeAsync(stale, pending, ReportAsync, stop)
        );

        foreach (var function in stale)
            await cache.WriteAsync(
                function.Key,
                function.Shards,
                entries[function.Key],
                cancellationToken
            );

        await cache.TrimAsync(
            entries,
            [.. functions.Select(function => function.Key)],
            cancellationToken
        );
        return functions.ConvertAll(function => function.Join());

        async Task ReportAsync(long votes)
        {
            await reporting.WaitAsync(cancellationToken);
            try
            {
                done += votes;
                await (progress?.Invoke(done, total) ?? Task.CompletedTask);
            }
            finally
            {
                reporting.Release();
            }
        }
    }

    private async Task<List<FunctionRun>> LoadAsync(
        ResolvedLabeling resolved,
        ILookup<string, ArtifactId> entries,
        CancellationToken cancellationToken
    )
    {
        List<FunctionRun> functions = [];
        foreach (var function in resolved.Functions)
        {
            var key = VoteCache.KeyOf(resolved, function);
            functions.Add(
                new FunctionRun(
                    function,
                    key,
                    resolved.Dataset,
                    await cache.ReadAsync(entries[key], cancellationToken)
                )
            );
        }
        return functions;
    }

    /// <summary>Takes shards from the queue until it is empty, and runs the functions that lack them.</summary>
    private async Task ComputeAsync(
        List<FunctionRun> functions,
        ConcurrentQueue<DatasetShard> pending,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        Dictionary<FunctionRun, Voter> voters = [];
        try
        {
            foreach (var function in functions)
                voters[function] = await function.OpenAsync(cancellationToken);

            while (pending.TryDequeue(out var shard))
            {
                var lacking = voters.Where(each => each.Key.Lacks(shard)).ToDictionary();
                await VoteAsync(lacking, shard, cancellationToken);
                await report(shard.Rows * lacking.Count);
            }
        }
        finally
        {
            foreach (var voter in voters.Values)
                voter.Dispose();
        }
    }

    private Task VoteAsync(
        Dictionary<FunctionRun, Voter> voters,
        DatasetShard shard,
        CancellationToken cancellationToken
    )
    {
        List<DatasetColumn> columns =
        [
            .. voters
                .Keys.SelectMany(function => function.Columns)
                .DistinctBy(column => column.Name),
        ];
        return reader.ScanAsync(
            shard,
            columns,
            (batch, first) =>
            {
                var values = columns
                    .Zip(batch.Columns)
                    .ToDictionary(pair => pair.First.Name, pair => pair.Second);
                foreach (var (function, voter) in voters)
                    function.Vote(
                        voter,
                        shard,
                        first..(first + batch.Rows),
                        values,
                        cancellationToken
                    );
            },
            cancellationToken
        );
    }
}
