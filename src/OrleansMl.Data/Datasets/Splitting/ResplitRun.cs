using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>
/// One split by time or group. With a time column alone, it reads only the added shards and those whose time range reaches a boundary.
/// With both columns, a row's split depends on the other rows of its group, so it reads those two columns of every shard.
/// </summary>
internal sealed class ResplitRun
{
    /// <summary>Smaller shards cost less to read than their statistics cost to store.</summary>
    private const int CachedShardsPerFullShard = 64;

    /// <summary>A shard in which a larger fraction of the rows changes its split is stored whole, which is faster to read.</summary>
    private const double MaxPatchedFraction = 0.25;

    /// <summary>Rows in time order put a boundary into one or two shards.</summary>
    private const int MaxExpectedRewrites = 4;

    private readonly ResplitRequest _request;
    private readonly DataOptions _options;
    private readonly ShardFiles _files;
    private readonly DatasetShard[] _shards;
    private readonly int _existing;
    private readonly SplitKeys _keys;
    private readonly DatasetColumn[] _keyColumns;
    private readonly int[] _keyOrdinals;
    private readonly DatasetStatistics _statistics;
    private SplitPolicy _policy;

    public ResplitRun(ResplitRequest request, DataOptions options, ShardFiles files)
    {
        _request = request;
        _options = options;
        _files = files;
        _policy = request.Policy;

        // Without a time column, existing rows never change their split and need not be read.
        var existing = _policy.Time is null ? [] : request.Parent?.Shards ?? [];
        _shards = [.. existing, .. request.Added];
        _existing = existing.Count;

        _keys = new SplitKeys(_policy);
        List<string> names = [.. request.Schema.Select(column => column.Name)];
        _keyOrdinals = [.. _keys.Columns.Select(name => names.IndexOf(name))];
        _keyColumns = Array.ConvertAll(_keyOrdinals, ordinal => request.Schema[ordinal]);
        _statistics = new DatasetStatistics(request.Schema, options.StatisticsLimits);
    }

    private IReadOnlyList<SplitStatistics> Before => _request.Parent?.Statistics ?? [];

    public async Task<ResplitResult> RunAsync(
        ICachedStatistics? cache,
        CancellationToken cancellationToken
    )
    {
        await ChooseBoundariesAsync(cancellationToken);
        var report = new SplitReport(_policy, _request.Schema);
        var changes = new Change[_shards.Length];
        for (var i = 0; i < _shards.Length; i++)
            changes[i] = await InspectAsync(i, report);

        var known = changes.Any(change => change.Moves) ? null : _request.Statistics;
        Dictionary<int, DatasetShard> cached = [];
        for (var i = 0; i < _shards.Length; i++)
        {
            if (known is null)
                await ApplyAsync(i, changes[i]);
            if (IsCached(i))
                cached[i] = _shards[i];
        }

        // Known statistics need no sum, but the next append needs its parts.
        var heldOut =
            known is not null && cache is null
                ? []
                : await new HeldOutStatistics(
                    cached,
                    _request.Schema,
                    _options.StatisticsLimits,
                    _files,
                    cache,
                    cancellationToken
                ).SumAsync();
        var statistics = known
            ?? await DedicatedThread.RunAsync(() => Combine(heldOut), cancellationToken);
        return new ResplitResult(
            _policy,
            _policy.Time is null ? _request.Parent?.Shards ?? [] : _shards[.._existing],
            _shards[_existing..],
            statistics,
            [.. report.ToNotes(statistics), .. DescribeCost(changes)]
        );
    }

    private async Task ChooseBoundariesAsync(CancellationToken cancellationToken)
    {
        if (_keys.NeedsGroups)
        {
            foreach (var shard in _shards)
                await _files.ReadAsync(shard, _keyColumns, _keys.AddGroups);
        }

        var boundaries = new SplitBoundaries(_policy);
        HashSet<int> unread = [];
        for (var i = 0; i < _shards.Length; i++)
        {
            if (i >= _existing || FindTimes(i) is not { } times || boundaries.Straddles(times))
                await ScanAsync(i, boundaries);
            else
                unread.Add(i);
        }

        while (true)
        {
            var (policy, needed) = await DedicatedThread.RunAsync(
                () => Choose(),
                cancellationToken
            );
            if (needed.Count == 0)
            {
                _policy = policy;
                return;
            }

            foreach (var index in needed)
                await ScanAsync(index, boundaries);
            unread.ExceptWith(needed);
        }

        (SplitPolicy, List<int>) Choose()
        {
            var policy = boundaries.Choose(Before, [.. unread.Select(i => _shards[i])]);
            var isNeeded = boundaries.FindNeededTimes(_shards);
            return (policy, [.. unread.Where(i => isNeeded(_shards[i])).Order()]);
        }
    }

    /// <summary>Adds a shard's keys to the boundaries, and records its time range.</summary>
    private async Task ScanAsync(int index, SplitBoundaries boundaries)
    {
        var times = _policy.Time is { } column ? new ShardTimes(column) : null;
        await _files.ReadAsync(_shards[index], _keyColumns, batch =>
        {
            times?.Add(batch.Columns[0], batch.Rows);
            for (var row = 0; row < batch.Rows; row++)
                boundaries.Add(_keys.Of(batch.Columns, row), isAdded: index >= _existing);
        });
        _shards[index] = _shards[index] with { Times = times?.ToRange() };
    }

    /// <summary>Reports a shard's rows, and finds out what their new splits change.</summary>
    private async Task<Change> InspectAsync(int index, SplitReport report)
    {
        var isAdded = index >= _existing;
        if (
            !isAdded
            && FindSplit(index, _request.Policy) is { } kept
            && FindSplit(index, _policy) == kept
        )
        {
            report.AddExisting(_shards[index], kept);
            return new(MovedRows: 0, IsCounted: kept != DatasetSplits.Train && !IsCached(index));
        }

        var isCached = IsCached(index);
        var moved = 0L;
        var isCounted = false;
        await _files.ReadAsync(_shards[index], _keyColumns, Inspect);
        return new(moved, isCounted);

        void Inspect(DatasetBatch batch)
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                var key = _keys.Of(batch.Columns, row);
                var before = batch.Splits[row];
                var split = SplitOf(key, before, isAdded);
                var time = _policy.Time is null ? null : SplitKeys.TimeOf(batch.Columns[0], row);
                if (isAdded)
                    report.AddNew(time, key, split);
                else
                    report.AddExisting(time, before, split);

                moved += split == before ? 0 : 1;
                isCounted |= Counts(before, split, isAdded, isCached);
            }
        }
    }

    // The parent's statistics already count its training rows.
    private static bool Counts(byte before, byte split, bool isAdded, bool isCached) =>
        split == DatasetSplits.Train ? isAdded || before != DatasetSplits.Train : !isCached;

    /// <summary>Counts the rows that neither the parent's statistics nor the cache have, and rewrites the shard if a split changed.</summary>
    private async Task ApplyAsync(int index, Change change)
    {
        var isAdded = index >= _existing;
        var isCached = IsCached(index);
        if (change.Moves)
            _shards[index] = await _files.RewriteAsync(
                [_shards[index]],
                _request.Schema,
                Relabel,
                isSmallChange: !isAdded
                    && change.MovedRows <= MaxPatchedFraction * _shards[index].Rows
            );
        else if (change.IsCounted)
            await _files.ReadAsync(_shards[index], _request.Schema, batch => Relabel(batch));

        DatasetBatch Relabel(DatasetBatch batch)
        {
            var keys = Array.ConvertAll(_keyOrdinals, ordinal => batch.Columns[ordinal]);
            var splits = new byte[batch.Rows];
            var counts = new bool[batch.Rows];
            for (var row = 0; row < batch.Rows; row++)
            {
                splits[row] = SplitOf(_keys.Of(keys, row), batch.Splits[row], isAdded);
                counts[row] = Counts(batch.Splits[row], splits[row], isAdded, isCached);
            }

            var relabeled = batch with { Splits = splits };
            if (counts.Contains(true))
                _statistics.Add(relabeled, counts.Contains(false) ? row => counts[row] : null);
            return relabeled;
        }
    }

    private byte SplitOf(SplitKey key, byte before, bool isAdded) =>
        isAdded ? key.SplitIn(_policy) : Math.Min(before, key.SplitIn(_policy));

    private IReadOnlyList<SplitStatistics> Combine(IReadOnlyList<SplitStatistics> heldOut)
    {
        var limits = _options.StatisticsLimits;
        var unchanged = Before.Where(split =>
            _policy.Time is null || split.Split == DatasetSplits.Names[DatasetSplits.Train]
        );
        return DatasetStatistics.Combine(
            [.. unchanged.Select(split => ImportRun.Widened(split, _request.Schema)), .. heldOut],
            _statistics.ToStatistics(),
            limits
        );
    }

    /// <summary>Returns a shard's time range, if it decides the splits of its rows.</summary>
    private TimeRange? FindTimes(int index) =>
        _policy.Group is null && _shards[index].Times is { } times && times.Column == _policy.Time
            ? times
            : null;

    /// <summary>Returns the split of all rows of a shard that have a time; null if it is unknown or they differ.</summary>
    private byte? FindSplit(int index, SplitPolicy policy)
    {
        if (FindTimes(index) is not { } times)
            return null;
        if (times.Missing == _shards[index].Rows)
            return DatasetSplits.Train;

        var first = new SplitKey(times.First, 0).SplitIn(policy);
        return first == new SplitKey(times.Last, 0).SplitIn(policy) ? first : null;
    }

    private bool IsCached(int index) =>
        FindSplit(index, _policy) is > DatasetSplits.Train
        && _shards[index].Rows >= _options.MaxRowsPerShard / CachedShardsPerFullShard;

    private IEnumerable<string> DescribeCost(Change[] changes)
    {
        var rows = Enumerable
            .Range(0, _existing)
            .Where(i => changes[i].Moves && FindSplit(i, _policy) is null)
            .Sum(i => _shards[i].Rows);
        if (_policy.Group is null && rows > (long)MaxExpectedRewrites * _options.MaxRowsPerShard)
            yield return FormattableString.Invariant(
                $"moving the split boundaries rewrote {rows:N0} earlier rows, because they are not stored in time order. To make appends cheaper, import the rows again, sorted by '{_policy.Time}'"
            );
    }

    /// <param name="MovedRows">The number of rows that change their split.</param>
    /// <param name="IsCounted">Whether a row must be read for the statistics.</param>
    private readonly record struct Change(long MovedRows, bool IsCounted)
    {
        public bool Moves => MovedRows > 0;
    }
}
