using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.History;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Services.History;

/// <summary>Buffers this silo's samples, and adds each to the store exactly once. Thread-safe.</summary>
public sealed partial class HistoryRecorder(
    IHistoryStore store,
    HistoryGenerations generations,
    IOptions<HistoryOptions> options,
    TimeProvider time,
    ILogger<HistoryRecorder> logger
) : IDisposable
{
    private const int MaxBuffered = 50_000;
    private const int MaxBatch = 2_000;
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromHours(1);

    private readonly string _writer = Guid.NewGuid().ToString("N");
    private readonly Lock _gate = new();
    private readonly List<HistorySample> _buffer = [];
    private readonly SemaphoreSlim _flushing = new(1);

    // A batch whose outcome is unknown is repeated unchanged, so that the store can recognize it.
    private HistoryBatch? _unconfirmed;
    private DateTimeOffset _warnedAt;
    private long _revision;
    private long _dropped;

    /// <summary>The number of batches that this silo has stored.</summary>
    public long Revision => Interlocked.Read(ref _revision);

    /// <summary>Whether samples wait to be stored.</summary>
    internal bool HasPending => Buffered > 0 || _unconfirmed is not null;

    private int Buffered
    {
        get
        {
            lock (_gate)
                return _buffer.Count;
        }
    }

    /// <summary>Buffers a sample until the next flush.</summary>
    public void Add(HistorySample sample)
    {
        if (!options.Value.Enabled)
            return;

        lock (_gate)
        {
            if (_buffer.Count < MaxBuffered)
                _buffer.Add(sample);
            else
                _dropped++;
        }
    }

    /// <summary>Buffers the drift and missing values of closed monitoring windows.</summary>
    public void Add(VersionProfile profile, IEnumerable<WindowCounts> windows)
    {
        ArgumentNullException.ThrowIfNull(windows);
        foreach (var window in windows)
            Add(InputSamples.Of(profile, window, options.Value.MaxInputs));
    }

    /// <summary>Stores the buffered samples. If that fails, they are kept for the next call.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await _flushing.WaitAsync(cancellationToken);
        try
        {
            while (HasPending)
            {
                _unconfirmed ??= await TakeBatchAsync(cancellationToken);
                var rejected = await store.AddAsync(
                    _unconfirmed with
                    {
                        At = time.GetUtcNow(),
                    },
                    options.Value.MaxSubjects,
                    cancellationToken
                );
                _unconfirmed = null;
                Interlocked.Increment(ref _revision);
                WarnOfLosses(rejected);
            }
        }
        finally
        {
            _flushing.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _flushing.Dispose();

    private async Task<HistoryBatch> TakeBatchAsync(CancellationToken cancellationToken)
    {
        List<HistorySample> samples;
        lock (_gate)
            samples = [.. _buffer.Take(MaxBatch)];

        var now = time.GetUtcNow();
        List<HistoryRow> rows = [];
        foreach (var scope in samples.GroupBy(sample => sample.Scope))
        {
            var names = scope.Select(sample => sample.Name);
            var current = await generations.FindAsync(scope.Key, names, cancellationToken);
            rows.AddRange(
                scope
                    .Where(sample =>
                        sample.SeenAt.UtcTicks
                        >= current.GetValueOrDefault(sample.Name, long.MaxValue)
                    )
                    .SelectMany(sample => sample.ToRows(current[sample.Name], now))
            );
        }

        lock (_gate)
            _buffer.RemoveRange(0, samples.Count);

        var merged = rows.GroupBy(row => (row.Subject, row.Range, row.Step))
            .Select(same => same.Aggregate((sum, row) => sum.Merge(row)));
        return new HistoryBatch(_writer, Revision + 1, now, [.. merged]);
    }

    private void WarnOfLosses(IReadOnlyList<HistorySubject> rejected)
    {
        long dropped;
        lock (_gate)
        {
            dropped = _dropped;
            _dropped = 0;
        }
        if (dropped > 0)
            LogDropped(dropped);

        var now = time.GetUtcNow();
        if (rejected.Count == 0 || now - _warnedAt < WarningPeriod)
            return;

        _warnedAt = now;
        LogLimitReached(rejected.Count, rejected[0].Name, options.Value.MaxSubjects);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{Count} samples are missing from the history of metrics, because the database was unavailable for too long."
    )]
    private partial void LogDropped(long count);

    [LoggerMessage(
        LogLevel.Warning,
        "No history is recorded for {Count} models, silos or projects, such as {Name}: the limit of {Limit} is reached. Raise OrleansMl:History:MaxSubjects."
    )]
    private partial void LogLimitReached(int count, string name, int limit);
}
