using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Labeling;

/// <summary>Provides the votes of a labeling's functions, and computes only those that are not cached.</summary>
public sealed class LabelingVotes(VoteCache cache, LabelingRowReader reader)
{
    // Each thread decodes the rows for itself, so more threads gain little.
    private const int MaxThreads = 4;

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
    /// <param name="cancellationToken">Cancels the call.</param>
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

        var (done, total) = (0L, stale.Sum(function => function.MissingRows));
        using var reporting = new SemaphoreSlim(1);
        var threads = Math.Min(Environment.ProcessorCount, MaxThreads);
        await Parallel.ForEachAsync(
            stale.Index().GroupBy(each => each.Index % threads, each => each.Item),
            cancellationToken,
            async (group, stop) =>
            {
                await ComputeAsync([.. group], resolved.Dataset, ReportAsync, stop);
                foreach (var function in group)
                    await cache.WriteAsync(
                        function.Key,
                        function.Shards,
                        entries[function.Key],
                        stop
                    );
            }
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

    private async Task ComputeAsync(
        List<FunctionRun> functions,
        DatasetManifest dataset,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        try
        {
            foreach (var function in functions)
                await function.OpenAsync(cancellationToken);

            foreach (var shard in dataset.Shards)
            {
                var lacking = functions.FindAll(function =>
                    !function.Shards.ContainsKey(shard.Artifact)
                );
                if (lacking.Count == 0)
                    continue;

                List<DatasetColumn> columns =
                [
                    .. lacking
                        .SelectMany(function => function.Columns)
                        .DistinctBy(column => column.Name),
                ];
                await reader.ScanAsync(
                    shard,
                    columns,
                    (batch, first) =>
                        Vote(lacking, shard, columns, batch, first, cancellationToken),
                    cancellationToken
                );
                await report(shard.Rows * lacking.Count);
            }
        }
        finally
        {
            functions.ForEach(function => function.Close());
        }
    }

    private static void Vote(
        List<FunctionRun> functions,
        DatasetShard shard,
        List<DatasetColumn> columns,
        DatasetBatch batch,
        int first,
        CancellationToken cancellationToken
    )
    {
        var values = columns
            .Zip(batch.Columns)
            .ToDictionary(pair => pair.First.Name, pair => pair.Second);
        foreach (var function in functions)
            function.Vote(
                shard,
                first,
                batch.Rows,
                [.. function.Columns.Select(column => values[column.Name])],
                cancellationToken
            );
    }
}
