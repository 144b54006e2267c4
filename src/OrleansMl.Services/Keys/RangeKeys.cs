using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Keys;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Keys;

/// <summary>
/// The keys of one partition, learned for one shared version, and their checkpoints. The range's loop is the only caller of the methods
/// that change them. <see cref="ReadAsync"/> and <see cref="ReportAsync"/> are thread-safe.
/// </summary>
internal sealed class RangeKeys
{
    // Bounds a checkpoint's transaction and the replay after a crash.
    private const long MaxChangedBytes = 32 << 20;
    private const long MaxUnstoredEvents = 250_000;
    private const int MaxUnstoredDead = 1_000;
    private const int MinPageSize = 32;
    private const int PageBytes = 72_000;
    private static readonly TimeSpan DeadLetterDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MonitoringDelay = TimeSpan.FromSeconds(5);

    private readonly RangeSession _session;
    private readonly LearnerSpec _spec;
    private readonly RangeServices _services;
    private readonly RangeState _state;
    private readonly KeyCache _cache;
    private readonly LearnerMonitor? _monitor;
    private readonly TopicSpec _topic;
    private readonly long _replayEnd;
    private readonly List<FailedEvent> _dead = [];
    private readonly List<long> _retried = [];
    private long _stored;
    private long _keys;
    private DateTimeOffset? _checkpointAt;
    private long _sweptAt;
    private int _pageSize = MinPageSize;

    private RangeKeys(
        RangeSession session,
        ConsumerGroupSnapshot group,
        LearnerBinding binding,
        RangeCheckpoint checkpoint,
        TopicSpec topic,
        RangeServices services
    )
    {
        (_session, _spec, _services, _topic, Binding) = (
            session,
            group.Learner!,
            services,
            topic,
            binding
        );
        (Position, _stored, _replayEnd, _keys) = (
            checkpoint.Position,
            checkpoint.Position,
            checkpoint.End,
            checkpoint.Keys
        );
        _state = RangeState.Parse(checkpoint.State!);
        _cache = new(session, services.Store, isEmpty: checkpoint.Keys == 0)
        {
            Now = services.Time.GetTimestamp(),
        };
        (OpenedAt, _sweptAt) = (_cache.Now, _cache.Now);
        Alerts = new(session.Lease, group, services);
        if (binding.Model is { } model)
            _monitor = new(group, model, _state.MonitoredFrom, services);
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

    /// <summary>Opens the stored keys. If they were learned for other fields or another version, they are rebuilt from the retained events.</summary>
    public static async Task<RangeKeys> OpenAsync(
        PartitionLease lease,
        ConsumerGroupSnapshot group,
        int? version,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        var spec = group.Learner!;
        var binding = await LearnerBinding.CreateAsync(
            spec,
            version,
            services.Signatures,
            cancellationToken
        );
        var model = binding.Model;
        var record = model is null
            ? null
            : await services.Versions.FindVersionAsync(model.Version, cancellationToken);
        var topic = await services.Log.GetTopicAsync(group.Topic, cancellationToken);

        // The file's hash tells apart the versions of a model that was deleted and trained again.
        var fields = EventKeys.Fold(
            $"{spec.Online.PerKey}|{binding.Reader.ActualField}|{spec.Anomalies?.Time}"
        );
        var fingerprint =
            $"{fields}|{model?.Version}|{record?.Onnx}|{string.Join(',', model?.Terms.Names ?? [])}";

        var session = new RangeSession(lease, Guid.NewGuid().ToString("N"));
        var checkpoint = await services.Store.OpenAsync(session, cancellationToken);
        var before = checkpoint.State is null ? null : RangeState.Parse(checkpoint.State);
        if (before?.Fingerprint != fingerprint)
        {
            var state = new RangeState
            {
                Fingerprint = fingerprint,
                Start = before?.Start ?? checkpoint.Position,
                MonitoredFrom = Math.Max(before?.MonitoredFrom ?? 0, checkpoint.Position),
                Effects = model is null
                    ? null
                    : MixedEffects.Create(model.Terms.Count, model.Output.IsBinary),
            };
            checkpoint = await services.Store.RestartAsync(
                session,
                state.Start,
                state.ToJson(),
                cancellationToken
            );
        }

        return new(session, group, binding, checkpoint, topic.Spec, services);
    }

    /// <summary>Learns the next events, and returns whether there may be more.</summary>
    public async Task<bool> LearnNextAsync(CancellationToken cancellationToken)
    {
        var page = await _services.Store.FetchAsync(
            _session,
            Position,
            _pageSize,
            withIds: Version is null,
            cancellationToken
        );

        // Larger pages would fill the large object heap, or be cut off after the database has sent them.
        var bytes = page.Events.Sum(logged => logged.Message.Data.Length + 1);
        if (bytes > 0)
            _pageSize = (int)
                Math.Clamp(
                    (long)PageBytes * page.Events.Count / bytes,
                    MinPageSize,
                    EventChecks.MaxBatch
                );

        var isRetry = page.Retried.Count > 0;
        if ((isRetry ? page.Retried : page.Events) is not [.., var last] events)
        {
            // Erased events leave a gap.
            Advance(page.End);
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
        var route = _spec.Model is null
            ? null
            : await _services.Routes.GetAsync(_spec.Model, cancellationToken);
        await _cache.LoadAsync(
            batch.Items.Where(item => item.Error is null).Select(item => item.Row.Key!),
            cancellationToken
        );
        lock (_cache.Gate)
        {
            IsDamaged = true;
            Learn(batch, isRetry);
            Advance(isRetry ? Position : last.Position + 1);
            IsDamaged = false;
        }

        _monitor?.Add(batch, route?.Serving.Policy.Watch?.Quality);
        if (_monitor is { HasUnstored: true })
            ScheduleCheckpoint(MonitoringDelay);

        // A dead letter stays marked for retry until the checkpoint, so the next fetch must not come first.
        if (isRetry || _dead.Count > 0)
            ScheduleCheckpoint(
                isRetry || _dead.Count >= MaxUnstoredDead ? TimeSpan.MinValue : DeadLetterDelay
            );
        return isRetry || Position < page.End;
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

        // The topic's backlog limit counts from the checkpoint, so that must stay well within it.
        if (
            UntilCheckpoint <= TimeSpan.Zero
            || _cache.ChangedBytes > Math.Min(maxBytes / 2, MaxChangedBytes)
            || Position - _stored
                > Math.Min(_topic.MaxBacklog / (2 * _topic.Partitions), MaxUnstoredEvents)
        )
            await CheckpointAsync(cancellationToken);

        var (time, idle) = (_services.Time, _services.Options.Value.KeyIdleTime);
        var now = _cache.Now = time.GetTimestamp();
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
        var commit = new EventCommit(_stored, Position)
        {
            Dead = [.. _dead],
            Retried = [.. _retried],
        };
        await _services.Store.CommitAsync(
            _session,
            commit,
            _state.ToJson(),
            _cache.Serialize(),
            cancellationToken
        );
        lock (_cache.Gate)
        {
            _cache.MarkStored();
            _dead.Clear();
            _retried.Clear();
            (_stored, _checkpointAt) = (Position, null);
        }

        if (_monitor is not null)
            await _monitor.StoreAsync(cancellationToken);
    }

    public async ValueTask<KeyView> ReadAsync(KeyQuery query, CancellationToken cancellationToken)
    {
        while (true)
        {
            lock (_cache.Gate)
            {
                if (_cache.Find(query.Key) is { } key)
                    return new(
                        Version,
                        key.Events,
                        query.WithState || Version is null ? key.ToBytes() : null,
                        Behind
                    )
                    {
                        Correction =
                            key.Sums is not null && _state.Effects!.Solve(key.Sums) is var solved
                                ? [solved.Weights, solved.Means, solved.Deviations, [solved.Recent]]
                                : null,
                    };
            }

            await _cache.LoadAsync([query.Key], cancellationToken);
        }
    }

    public async Task<RangeReport> ReportAsync(int top, CancellationToken cancellationToken)
    {
        // Some of the best stored keys may have fallen behind since the checkpoint.
        var stored =
            top == 0
                ? []
                : await _services.Store.ListTopAsync(_session.Lease, 4 * top, cancellationToken);
        lock (_cache.Gate)
        {
            var best = stored
                .Where(key => !_cache.IsChanged(key.Key))
                .Concat(_cache.Changed)
                .Where(key => key.Gain > 0)
                .OrderByDescending(key => key.Gain);
            return new(
                Version,
                Position,
                _keys,
                _dead.Count(dead => dead.Event.Position >= _stored),
                _state.ToJson(),
                [.. best.Take(top).Select(key => Describe(key.Key, key.Events, key.Gain, Version))],
                [.. Binding.Reader.Ignored]
            );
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

    private void Learn(EventBatch batch, bool isRetry)
    {
        var retention = _spec.Online.HalfLife is { } halfLife ? Math.Pow(0.5, 1 / halfLife) : 1;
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
        if (item.IsReset)
        {
            _keys -= Math.Sign(key.Events);
            _cache.Change(name!, new());
            return null;
        }

        if (key.Events == 0 && _keys * _topic.Partitions >= _spec.Online.MaxKeys)
            return $"Partition {item.Event.Partition} has {_keys} keys, its share of online.max_keys ({_spec.Online.MaxKeys}). Raise that limit, and retry the dead letters.";

        _keys += 1 - Math.Sign(key.Events);
        if (_spec.Anomalies is { } anomalies)
            Alerts.Add(
                item,
                _state.Observe(
                    key,
                    item.Event,
                    time!.Value,
                    actual!.Value,
                    anomalies.FalseAlarmRate
                )
            );
        else
            item.Predicted = _state.Learn(
                key,
                item.Event,
                item.Terms.Span,
                item.Shared,
                actual!.Value,
                retention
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
