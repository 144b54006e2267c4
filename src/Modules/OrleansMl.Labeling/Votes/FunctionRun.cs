using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Voters;

namespace OrleansMl.Labeling.Votes;

/// <summary>Collects one function's votes on a dataset version, starting from the cached ones. Threads may work on different shards.</summary>
internal sealed class FunctionRun
{
    private readonly BoundFunction _function;
    private readonly DatasetManifest _dataset;

    public FunctionRun(
        BoundFunction function,
        string key,
        DatasetManifest dataset,
        IReadOnlyDictionary<ArtifactId, ShardVotes> cached
    )
    {
        _function = function;
        Key = key;
        _dataset = dataset;

        var current = dataset.Shards.Select(shard => shard.Artifact).ToHashSet();
        Shards = new(cached.Where(shard => current.Contains(shard.Key)));
        MissingRows = dataset.Shards.Where(Lacks).Sum(shard => shard.Rows);
    }

    /// <summary>The key of its entry in the cache.</summary>
    public string Key { get; }

    public ConcurrentDictionary<ArtifactId, ShardVotes> Shards { get; }

    /// <summary>The rows that the cache lacked.</summary>
    public long MissingRows { get; }

    public IReadOnlyList<DatasetColumn> Columns => _function.Columns;

    public bool Lacks(DatasetShard shard) => !Shards.ContainsKey(shard.Artifact);

    /// <summary>Prepares the function for one thread. The caller disposes of the result.</summary>
    public async Task<Voter> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _function.Open(cancellationToken);
        }
        catch (InvalidInputException error)
        {
            throw Named(error);
        }
    }

    /// <summary>Votes on some rows of a shard, whose values are given by column name.</summary>
    public void Vote(
        Voter voter,
        DatasetShard shard,
        Range rows,
        Dictionary<string, ColumnBatch> values,
        CancellationToken cancellationToken
    )
    {
        var soFar = Shards.GetValueOrDefault(shard.Artifact)
            ?? new ShardVotes(new short[shard.Rows], FailedRows: 0);
        try
        {
            var failed = voter.Vote(
                [.. Columns.Select(column => values[column.Name])],
                soFar.Votes.AsSpan(rows),
                cancellationToken
            );
            Shards[shard.Artifact] = soFar with { FailedRows = soFar.FailedRows + failed };
        }
        catch (InvalidInputException error)
        {
            throw Named(error);
        }
    }

    /// <summary>Concatenates the votes of all shards.</summary>
    public FunctionVotes Join()
    {
        var parts = _dataset.Shards.Select(shard => Shards[shard.Artifact]).ToList();
        var failed = parts.Sum(part => (long)part.FailedRows);
        if (parts is [var only])
            return new FunctionVotes(_function.Function, only.Votes, MissingRows, failed);

        var votes = new short[_dataset.Rows];
        var end = 0;
        foreach (var part in parts)
        {
            part.Votes.CopyTo(votes, end);
            end += part.Votes.Length;
        }
        return new FunctionVotes(_function.Function, votes, MissingRows, failed);
    }

    private InvalidInputException Named(InvalidInputException error) =>
        new($"Function '{_function.Function.Name}': {error.Message}", error);
}
