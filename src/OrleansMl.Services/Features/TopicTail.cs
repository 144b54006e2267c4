using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Features.Topics;

namespace OrleansMl.Services.Features;

/// <summary>
/// Buffers topic events received since a view was published, merged with the files' events for each affected key. Recreated for each publication.
/// Thread-safe.
/// </summary>
internal sealed partial class TopicTail : IDisposable
{
    private const int Page = 1_000;

    // Polling interval, for notifications lost with a database connection.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(5);

    // Held while the topic is read. It has no wait handle to dispose, and readers may still arrive after Dispose.
#pragma warning disable CA2213
    private readonly SemaphoreSlim _reading = new(1);
#pragma warning restore CA2213

    private readonly ConcurrentDictionary<byte[], Entry> _keys = new(Utf8Names.Comparer);
    private readonly CancellationTokenSource _stop = new();
    private readonly ResolvedFeatureView _view;
    private readonly FeatureSegments _files;
    private readonly IEventLog _events;
    private readonly EventSignals _signals;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Func<FeatureViewPlan, SourceRowConverter> _createConverter;
    private readonly SourceRowConverter _rows;
    private readonly string _topic;
    private readonly FeatureLayout _layout;
    private readonly Func<CancellationToken, Task> _republish;
    private TopicPosition _next;
    private bool _needsWiderColumns;
    private bool _isRepublishing;
    private bool _hasEnded;
    private long _lastBegun;
    private long _lastFinished;

    public TopicTail(
        ResolvedFeatureView view,
        FeatureSegments files,
        TopicPosition from,
        IEventLog events,
        EventSignals signals,
        Func<FeatureViewPlan, SourceRowConverter> createConverter,
        Func<CancellationToken, Task> republish,
        TimeProvider time,
        ILogger logger
    )
    {
        _view = view;
        _files = files;
        _next = from;
        _events = events;
        _signals = signals;
        _time = time;
        _logger = logger;
        _topic = view.Document.Topic!;
        _layout = view.Plan!.Layout;
        _republish = republish;
        _createConverter = createConverter;
        _rows = createConverter(view.Plan);
    }

    /// <summary>Catches up with the topic, then follows it in the background.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        await ReadToEndAsync(cancellationToken);
        _ = FollowAsync();
    }

    /// <summary>Reads every event that was acknowledged before the call. Concurrent calls share one read.</summary>
    /// <returns>False if a newer publication has replaced this tail.</returns>
    /// <exception cref="UnavailableException">The topic cannot be read now.</exception>
    public async Task<bool> CatchUpAsync(CancellationToken cancellationToken)
    {
        var begunBefore = Volatile.Read(ref _lastBegun);
        try
        {
            // A caller that gives up must not cancel a read that others wait for.
            return await ReadUnlessSharedAsync(begunBefore)
                .WaitAsync(CatchUpTimeout, _time, cancellationToken);
        }
        catch (TimeoutException error)
        {
            throw new UnavailableException(
                $"The feature view {_view.Id} must include the newest events of topic '{_topic}', but the database did not respond. Try again.",
                error
            );
        }
    }

    /// <summary>Gets a key's events if it has new ones. Otherwise the file has them all.</summary>
    public bool TryFind(ulong hash, ReadOnlySpan<byte> key, out FeatureBlock block)
    {
        if (!_keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var entry))
        {
            block = default;
            return false;
        }
        block = new FeatureBlock(entry.Block ?? Join(entry, hash, key), _layout);
        return true;
    }

    /// <summary>Stops following the topic. Buffered events remain readable.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private byte[] Join(Entry entry, ulong hash, ReadOnlySpan<byte> key)
    {
        lock (entry)
        {
            if (entry.Block is { } made)
                return made;
            var events = new FeatureEvents(_layout, byContent: true);
            _files.CopyTo(events, hash, key);
            events.AddRecords(entry.Records.WrittenMemory.ToArray());
            var blocks = new ArrayBufferWriter<byte>();
            events.Write(blocks, static (_, _) => { });

            var written = blocks.WrittenSpan.ToArray();
            entry.Block = written;
            return written;
        }
    }

    private async Task<bool> ReadUnlessSharedAsync(long begunBefore)
    {
        if (!await _reading.WaitAsync(CatchUpTimeout, CancellationToken.None))
            throw new TimeoutException();

        try
        {
            if (_hasEnded || _lastFinished > begunBefore)
                return !_hasEnded;

            var number = Interlocked.Increment(ref _lastBegun);
            await ReadToEndAsync(CancellationToken.None);
            _lastFinished = number;
            return true;
        }
        catch (NotFoundException)
        {
            // A deleted topic acknowledges nothing.
            return true;
        }
        finally
        {
            _reading.Release();
        }
    }

    private async Task ReadToEndAsync(CancellationToken cancellationToken)
    {
        var end = await _events.ResolveAsync(_topic, "latest", cancellationToken);
        while (_next.Next.Zip(end.Next).Any(pair => pair.First < pair.Second))
        {
            var from = _next;
            if (!await ReadAsync(cancellationToken) && from.Next.SequenceEqual(_next.Next))
                break;
        }
    }

    private async Task<bool> ReadInTurnAsync(CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            return await ReadAsync(cancellationToken);
        }
        finally
        {
            _reading.Release();
        }
    }

    private async Task FollowAsync()
    {
        var stop = _stop.Token;
        var follower = new TopicFollower(_topic, TryTake);
        _signals.Add(follower);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                if (_needsWiderColumns && !_isRepublishing)
                {
                    await _republish(stop);
                    _isRepublishing = true;
                }
                var signal = follower.NextAsync();
                if (!await ReadInTurnAsync(stop))
                    await TimedWait.ForAsync(signal, PollInterval, _time, stop);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                break;
            }
            catch (Exception error)
            {
                LogAway(error, _topic);
                await Task.Delay(PollInterval, _time, stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        _signals.Remove(follower);
        await _reading.WaitAsync(CancellationToken.None);
        _hasEnded = true;
        _rows.Dispose();
        _reading.Release();
    }

    /// <summary>Adds the events of one of this silo's commits, if they follow those that were read. Otherwise the topic must be read.</summary>
    private bool TryTake(IReadOnlyList<LoggedEvent> events)
    {
        if (!_reading.Wait(0, CancellationToken.None))
            return false;

        try
        {
            var next = _next.Next.ToArray();
            foreach (var (partition, position, _, _) in events)
            {
                if (_hasEnded || partition >= next.Length || position != next[partition]++)
                    return false;
            }

            Add(events);
            _next = new(next);
            return !_needsWiderColumns || _isRepublishing;
        }
        catch (Exception error)
        {
            LogAway(error, _topic);
            return false;
        }
        finally
        {
            _reading.Release();
        }
    }

    private async Task<bool> ReadAsync(CancellationToken cancellationToken)
    {
        var (events, next) = await _events.ReadAsync(_topic, _next, Page, cancellationToken);
        if (events.Count > 0)
            Add(events);
        _next = next;
        return events.Count > 0;
    }

    /// <summary>
    /// Adds events to their keys. A wider column type needs a new file, which is requested at once. An event that changes the
    /// type of a stored value counts from that file on. Unusable events are counted when a file is published, once for all silos.
    /// </summary>
    private void Add(IReadOnlyList<LoggedEvent> events)
    {
        events = [.. events.Where(EventKeys.IsData)];
        if (events.Count == 0)
            return;

        using var parsed = new ParsedEvents(events);
        var table = _view.Table!;
        var schema = TopicSchema.Widen(table, parsed.Rows, _view.Document);
        if (schema.SequenceEqual(table.Schema))
        {
            Read(_view.Plan!, _rows);
            return;
        }

        _needsWiderColumns = true;
        if (events.Count > 1)
        {
            foreach (var logged in events)
                Add([logged]);

            return;
        }

        var plan = FeatureViewPlan.Of(_view.Document, $"{table.Id}", schema);
        if (plan.Layout.Kinds.SequenceEqual(_layout.Kinds))
        {
            using var rows = _createConverter(plan);
            Read(plan, rows);
        }

        void Read(FeatureViewPlan of, SourceRowConverter converter) =>
            converter.Read(
                parsed.ToColumns(of.Columns, new JsonColumns(), _view.Document, table),
                events.Count,
                Add
            );
    }

    private void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content)
    {
        var keys = _keys.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (!keys.TryGetValue(key, out var entry))
        {
            entry = new Entry();
            keys[key] = entry;
        }
        lock (entry)
        {
            var size = FeatureEvents.RecordSize(key.Length, content.Length);
            FeatureEvents.WriteRecord(
                FeatureEvents.HashOf(key),
                key,
                content,
                entry.Records.GetSpan(size)
            );
            entry.Records.Advance(size);
            // Sort lazily on the next read, since many events may arrive before then.
            entry.Block = null;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Topic {Topic} can't be read; will retry. Until then, features include only the events that were already read."
    )]
    private partial void LogAway(Exception error, string topic);

    private sealed class Entry
    {
        private volatile byte[]? _block;

        public ArrayBufferWriter<byte> Records { get; } = new();

        public byte[]? Block
        {
            get => _block;
            set => _block = value;
        }
    }
}
