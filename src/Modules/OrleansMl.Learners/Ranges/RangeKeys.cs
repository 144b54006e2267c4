using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Stores;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Ranges;

/// <summary>
/// The keys of one partition, served for one shared version, and their checkpoints. The range's loop is the only caller of the methods
/// that change them. <see cref="ReadAsync"/> and <see cref="ReportAsync"/> are thread-safe.
/// </summary>
internal sealed partial class RangeKeys
{
    // Bounds a checkpoint's transaction and the replay after a crash.
    private const long MaxChangedBytes = 32 << 20;
    private const long MaxUnstoredEvents = 250_000;
    private const int MaxUnstoredDead = 1_000;
    private const int MaxBatchEvents = 2_000;
    private static readonly TimeSpan DeadLetterDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MonitoringDelay = TimeSpan.FromSeconds(5);

    private readonly RangeSession _session;
    private readonly ConsumerGroupSnapshot _group;
    private readonly LearnerSpec _spec;
    private readonly RangeVersions? _versions;
    private readonly RangeServices _services;
    private readonly RangeState _state;
    private readonly KeyCache _cache;
    private readonly EventFeed _feed;
    private readonly LearnerMonitor? _monitor;
    private readonly TopicSpec _topic;
    private readonly long _replayEnd;
    private readonly List<FailedEvent> _dead = [];
    private readonly List<long> _retried = [];
    private readonly Dictionary<string, long> _resets = [];
    private long _stored;
    private long _keys;
    private DateTimeOffset? _checkpointAt;
    private long _sweptAt;

    public RangeKeys(OpenedRange opened, ConsumerGroupSnapshot group, RangeServices services)
    {
        _session = opened.Session;
        _group = group;
        _spec = group.Learner!;
        _services = services;
        _topic = opened.Topic;
        _state = opened.State;
        _obstacle = opened.Obstacle;
        Binding = opened.Binding;
        Position = opened.Checkpoint.Position;
        _stored = Position;
        _replayEnd = group.Paused ? Position : opened.Checkpoint.End;
        _keys = opened.Checkpoint.Keys;
        OpenedAt = services.Time.GetTimestamp();
        _sweptAt = OpenedAt;
        _checkedAt = OpenedAt;
        _cache = new(_session, services.Store, isEmpty: _keys == 0) { Now = OpenedAt };
        _feed = new(
            _session,
            services.Store,
            Version is null ? EventChecks.MaxBatch : MaxBatchEvents,
            withIds: Version is null
        );
        Alerts = new(_session.Lease, group, services);
        if (Binding.Model is not { } model)
            return;

        _monitor = new(group, model, _state.MonitoredFrom, services);
        _versions = new(_spec, Binding, _state, _cache, services);
    }

    public LearnerBinding Binding { get; }

    public KeyAlerts Alerts { get; }

    public long OpenedAt { get; }

    public int? Version => Binding.Model?.Version.Version;

    /// <summary>The position of the next event to learn.</summary>
    public long Position { get; private set; }

    /// <summary>The number of events that existed when the keys were opened and are not learned yet.</summary>
    public long Behind => Math.Max(0, _replayEnd - Position);

    /// <summary>Whether an unexpected error interrupted a batch, so that the keys must be discarded.</summary>
    public bool IsDamaged { get; private set; }

    public TimeSpan? UntilCheckpoint => _checkpointAt - _services.Time.GetUtcNow();

    public long Bytes => _cache.Bytes;

    /// <summary>Learns the next events, and returns whether there may be more.</summary>
    public async Task<bool> LearnNextAsync(CancellationToken cancellationToken)
    {
        var (events, isRetry, end) = await _feed.ReadAsync(Position, cancellationToken);
        if (events.Count == 0)
        {
            // Erased events leave a gap.
            Advance(end);
            return false;
        }

        _services.Projects.Require(_session.Lease.Group.Topic, ResourceUses.Of(_spec));
        var batch = await EventBatch.PrepareAsync(
            events,
            Binding,
            _topic.Partitions,
            _services,
            cancellationToken
        );
        if (!isRetry)
        {
            await StopAtNewFieldsAsync(batch, cancellationToken);
            if (batch.Items.Count == 0)
            {
                Advance(events[0].Position);
                return true;
            }

            Rescaled = _versions?.FindRescaled(batch);
            if (Rescaled is not null)
                return true;
        }

        var route = _spec.Model is null
            ? null
            : await _services.Routes.GetAsync(_spec.Model, cancellationToken);
        await _cache.LoadAsync(
            batch.Items.Where(item => item.Error is null).Select(item => item.Row.Key!),
            cancellationToken
        );
        if (_versions is not null)
            await _versions.CarryAsync(batch, cancellationToken);

        lock (_cache.Gate)
        {
            IsDamaged = true;
            Learn(batch, isRetry);
            Advance(isRetry ? Position : batch.Items[^1].Event.Position + 1);
            IsDamaged = false;
        }

        _monitor?.Add(batch, route?.Serving.Policy);
        if (_monitor is { HasUnstored: true })
            ScheduleCheckpoint(MonitoringDelay);

        // A dead letter stays marked for retry until the checkpoint, so the next fetch must not come first.
        if (isRetry || _dead.Count > 0)
            ScheduleCheckpoint(
                isRetry || _dead.Count >= MaxUnstoredDead ? TimeSpan.MinValue : DeadLetterDelay
            );
        return isRetry || Position < end;
    }

    public async Task CheckSilenceAsync(CancellationToken cancellationToken)
    {
        _state.SilenceTicks = await Alerts.CheckSilenceAsync(
            _state.SilenceTicks,
            _cache,
            cancellationToken
        );
        ScheduleCheckpoint(_services.Options.Value.CheckpointPeriod);
    }

    /// <summary>Publishes the alerts, stores a checkpoint if one is due, and evicts keys.</summary>
    public async Task MaintainAsync(long maxBytes, CancellationToken cancellationToken)
    {
        await Alerts.PublishAsync(cancellationToken);

        StoreFallbackUse();

        // Only stored keys can be evicted. While all keys fit, storing them early would just write them more often.
        var needsMemory = _cache.Bytes > maxBytes && _cache.ChangedBytes > maxBytes / 2;

        // The topic's backlog limit counts from the checkpoint, so that must stay well within it.
        if (
            UntilCheckpoint <= TimeSpan.Zero
            || needsMemory
            || _cache.ChangedBytes > MaxChangedBytes
            || Position - _stored
                > Math.Min(_topic.MaxBacklog / (2 * _topic.Partitions), MaxUnstoredEvents)
        )
            await CheckpointAsync(cancellationToken);

        var time = _services.Time;
        var idle = _services.Options.Value.KeyIdleTime;
        var now = time.GetTimestamp();
        _cache.Now = now;
        if (_cache.Bytes <= maxBytes && time.GetElapsedTime(_sweptAt) < idle / 8)
            return;

        _sweptAt = now;
        lock (_cache.Gate)
            _cache.Evict(
                now - (long)(idle.TotalSeconds * time.TimestampFrequency),
                _cache.Bytes > maxBytes ? maxBytes * 3 / 4 : maxBytes
            );
    }

    public async Task CheckpointAsync(CancellationToken cancellationToken)
    {
        if (_checkpointAt is null || IsDamaged)
            return;

        // Once the position is stored, nothing would repeat these alerts.
        await Alerts.PublishAsync(cancellationToken);
        var isUpgrading = await _services.Upgrade.IsOpenAsync(cancellationToken);
        var commit = new EventCommit(_stored, Position)
        {
            Dead = [.. _dead],
            Retried = [.. _retried],
        };
        string state;
        lock (_cache.Gate)
            state = _state.ToJson();
        await _services.Store.CommitAsync(
            _session,
            commit,
            state,
            _cache.Serialize(isUpgrading ? KeyFormat.Plain : KeyFormat.Compact),
            new(_spec.Online.PerKey, _resets),
            cancellationToken
        );
        lock (_cache.Gate)
        {
            _cache.MarkStored();
            _dead.Clear();
            _retried.Clear();
            _resets.Clear();
            _stored = Position;
            _checkpointAt = null;
        }

        if (_monitor is not null)
            await _monitor.StoreAsync(cancellationToken);
    }

    public async ValueTask<KeyView> ReadAsync(KeyQuery query, CancellationToken cancellationToken)
    {
        KeyState? key;
        KeyView view;
        while (true)
        {
            lock (_cache.Gate)
            {
                key = _cache.Find(query.Key);
                if (key is not null)
                {
                    view = View(key, query);
                    break;
                }
            }

            await _cache.LoadAsync([query.Key], cancellationToken);
        }

        if (_versions is null || view.Events == 0 || query.WithState)
            return view;

        var solved = await _versions.CorrectAsync(key, view.Version!.Value, cancellationToken);
        return view with
        {
            Correction = [solved.Weights, solved.Means, solved.Deviations, [solved.Recent]],
        };
    }

    public async Task<RangeReport> ReportAsync(int top, CancellationToken cancellationToken)
    {
        var best = await ListTopAsync(top, isWorst: false, cancellationToken);
        var worst = await ListTopAsync(Version is null ? 0 : top, isWorst: true, cancellationToken);
        lock (_cache.Gate)
        {
            return new(
                Version,
                Position,
                _keys,
                _dead.Count(dead => dead.Event.Position >= _stored),
                _state.ToJson(),
                best,
                [.. Binding.Reader.Ignored]
            )
            {
                Worst = worst,
                HeldBack = _obstacle?.Reason
                    ?? (
                        _services.Time.GetUtcNow() - _fallbackUsedAt < FallbackPeriod
                            ? _fallbackReason
                            : null
                    ),
            };
        }
    }

    public static KeySnapshot Describe(string key, long events, double gain, int? version) =>
        new()
        {
            Key = key,
            Events = events,
            Version = version,
            Gain = version is null ? null : gain,
            Anomalies = version is null ? (long)gain : null,
        };

    private async Task<KeySnapshot[]> ListTopAsync(
        int top,
        bool isWorst,
        CancellationToken cancellationToken
    )
    {
        if (top == 0)
            return [];

        // Some of the top stored keys may have fallen behind since the checkpoint.
        var stored = await _services.Store.ListTopAsync(
            _session.Lease,
            isWorst,
            4 * top,
            cancellationToken
        );
        lock (_cache.Gate)
            return
            [
                .. stored
                    .Where(key => !_cache.IsChanged(key.Key))
                    .Concat(_cache.Changed)
                    .Where(key => isWorst ? key.Gain < 0 : key.Gain > 0)
                    .OrderByDescending(key => Math.Abs(key.Gain))
                    .Take(top)
                    .Select(key => Describe(key.Key, key.Events, key.Gain, Version)),
            ];
    }

    private KeyView View(KeyState key, KeyQuery query)
    {
        if (query.Version is { } other && other == _state.History?.Fallback?.Version.Version)
        {
            _fallbackUsedAt = _services.Time.GetUtcNow();
            _fallbackReason = query.Reason;
        }

        return new(
            query.Version ?? Version,
            key.Events,
            query.WithState || Version is null ? key.ToBytes() : null,
            Behind
        )
        {
            OtherVersions = ListOtherVersions(),
            IsLog = _state.History?.IsLog is true,
            IsNonNegative = _state.IsNonNegative,
        };
    }

    private void Learn(EventBatch batch, bool isRetry)
    {
        var retention = RangeVersions.RetentionOf(_spec);
        foreach (var item in batch.Items)
        {
            if ((item.Error ?? Learn(item, retention)) is { } error)
                _dead.Add(new(item.Event, Tries: isRetry ? 2 : 1, error));
            else if (isRetry)
                _retried.Add(item.Event.Position);
        }
    }

    // Returns why the event cannot be learned, or null.
    private string? Learn(EventBatch.Item item, double retention)
    {
        var (name, actual, time) = item.Row;
        var key = _cache.Find(name!)!;

        // A retried event from before a reset that no checkpoint has stored yet.
        if (_resets.Count > 0 && item.Event.Position < _resets.GetValueOrDefault(name!))
            return null;

        if (item.IsReset)
        {
            _resets[name!] = item.Event.Position;
            _keys -= Math.Sign(key.Events);
            _cache.Change(name!, new());
            return null;
        }

        if (key.Events == 0 && _keys * _topic.Partitions >= _spec.Online.MaxKeys)
            return $"Partition {item.Event.Partition} has {_keys} keys, its share of online.max_keys ({_spec.Online.MaxKeys}). Raise that limit, and retry the dead letters.";

        _keys += 1 - Math.Sign(key.Events);
        if (Binding.Rules is { } rules)
            Alerts.Add(item, _state.Observe(key, item.Event, time!.Value, actual!.Value, rules));
        else
            item.Predicted = _state.Learn(
                key,
                item.Event,
                _spec.Online.Time is null ? null : time,
                item.Terms.Span,
                item.Shared,
                actual!.Value,
                retention,
                _keys
            );
        _cache.Change(name!, key);
        return null;
    }

    private void Advance(long position)
    {
        if (position <= Position)
            return;

        Position = position;
        ScheduleCheckpoint(_services.Options.Value.CheckpointPeriod);
    }

    private void ScheduleCheckpoint(TimeSpan delay)
    {
        var at =
            delay < TimeSpan.Zero ? DateTimeOffset.MinValue : _services.Time.GetUtcNow() + delay;
        if (_checkpointAt is null || at < _checkpointAt)
            _checkpointAt = at;
    }
}
