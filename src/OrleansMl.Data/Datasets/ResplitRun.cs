using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// The blocking part of a split by time or group. It reads the key columns of every shard, and all columns only of
/// added shards and of shards with validation or test rows.
/// </summary>
internal sealed class ResplitRun
{
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly IReadOnlyList<SplitStatistics> _before;
    private readonly IReadOnlyList<(string Path, bool IsAdded)> _shards;
    private readonly StatisticsLimits _limits;
    private readonly CancellationToken _cancellationToken;
    private readonly SplitKeys _keys;
    private readonly DatasetStatistics _statistics;

    /// <summary>Chooses the boundaries.</summary>
    /// <param name="policy">The policy with the boundaries so far.</param>
    /// <param name="before">The parent's statistics; empty without a parent.</param>
    /// <param name="shards">The parent's shards if their splits can change, then the added ones.</param>
    /// <param name="limits">The limits of statistics.</param>
    public ResplitRun(
        IReadOnlyList<DatasetColumn> schema,
        SplitPolicy policy,
        IReadOnlyList<SplitStatistics> before,
        IReadOnlyList<(string Path, bool IsAdded)> shards,
        StatisticsLimits limits,
        CancellationToken cancellationToken
    )
    {
        _schema = schema;
        _before = before;
        _shards = shards;
        _limits = limits;
        _cancellationToken = cancellationToken;
        _statistics = new DatasetStatistics(schema, limits);
        _keys = new SplitKeys(policy, columns => shards.SelectMany(s => Read(s.Path, columns)));

        var boundaries = new SplitBoundaries(policy);
        foreach (var (path, isAdded) in shards)
        foreach (var batch in Read(path, _keys.Columns))
            for (var row = 0; row < batch.Rows; row++)
                boundaries.Add(_keys.Of(batch.Columns, row), isAdded);
        Policy = boundaries.Choose(before);
        Report = new SplitReport(Policy, schema);
    }

    public SplitPolicy Policy { get; }

    public SplitReport Report { get; }

    /// <summary>Counts a shard's rows and, if a split changed, writes the shard to <paramref name="destination"/> and returns true.</summary>
    public bool Rewrite(int shard, string destination)
    {
        var (path, isAdded) = _shards[shard];
        var (splits, isChanged, hadHoldout) = Assign(path, isAdded);
        if (!isAdded && !hadHoldout)
            return false;

        ShardWriter? writer = null;
        try
        {
            var start = 0;
            foreach (
                var batch in ShardReader.Read(path, _schema, 0, long.MaxValue, withLines: true)
            )
            {
                _cancellationToken.ThrowIfCancellationRequested();
                var relabeled = batch with { Splits = [.. splits.Slice(start, batch.Rows)] };
                start += batch.Rows;
                // The parent's statistics already count its training rows.
                _statistics.Add(
                    relabeled,
                    row => isAdded || batch.Splits[row] != DatasetSplits.Train
                );
                if (!isChanged)
                    continue;
                writer ??= new ShardWriter(destination, _schema, batch.Lines is not null);
                writer.Write(relabeled);
            }
            writer?.Close();
        }
        finally
        {
            writer?.Dispose();
        }
        return isChanged;
    }

    /// <summary>Returns the statistics of the whole version, once every shard was passed to <see cref="Rewrite"/>.</summary>
    public IReadOnlyList<SplitStatistics> ToStatistics()
    {
        var unchanged = _before.Where(split =>
            Policy.Time is null || split.Split == DatasetSplits.Names[DatasetSplits.Train]
        );
        return DatasetStatistics.Combine(
            [.. unchanged.Select(split => ImportRun.Widened(split, _schema))],
            _statistics.ToStatistics(),
            _limits
        );
    }

    private (List<byte> Splits, bool IsChanged, bool HadHoldout) Assign(string path, bool isAdded)
    {
        List<byte> splits = [];
        var isChanged = false;
        var hadHoldout = false;
        foreach (var batch in Read(path, _keys.Columns))
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                var key = _keys.Of(batch.Columns, row);
                var before = batch.Splits[row];
                var time = Policy.Time is null ? null : SplitKeys.TimeOf(batch.Columns[0], row);
                var split = isAdded ? key.SplitIn(Policy) : Math.Min(before, key.SplitIn(Policy));
                if (isAdded)
                    Report.AddNew(time, key, split);
                else
                    Report.AddExisting(time, before, split);

                splits.Add(split);
                isChanged |= split != before;
                hadHoldout |= before != DatasetSplits.Train;
            }
        }
        return (splits, isChanged, hadHoldout);
    }

    private IEnumerable<DatasetBatch> Read(string path, IReadOnlyList<string> columns)
    {
        foreach (var batch in new ShardReader().ReadShard(path, _schema, columns))
        {
            _cancellationToken.ThrowIfCancellationRequested();
            yield return batch;
        }
    }
}
