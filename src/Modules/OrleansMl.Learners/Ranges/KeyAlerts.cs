using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Detection;
using OrleansMl.Learners.Stores;

namespace OrleansMl.Learners.Ranges;

/// <summary>
/// Publishes the alerts of a detector's partition. Their IDs follow from the events, so the output topic drops those of a replay.
/// Only the range's loop uses it.
/// </summary>
internal sealed class KeyAlerts(
    PartitionLease lease,
    ConsumerGroupSnapshot group,
    RangeServices services
)
{
    private const int KeysPerCheck = 1_000;

    private readonly AnomalySettings? _settings = group.Learner!.Anomalies;
    private readonly List<EventMessage> _pending = [];

    // No key that still awaits its alert for silence has had its last event before this time.
    private long _earliestArrival;

    private TimeSpan Silence => TimeSpan.FromSeconds(_settings!.SilentAfterSeconds!.Value);

    /// <summary>The time until a key can fall silent; null if none can.</summary>
    public TimeSpan? UntilSilence =>
        _settings?.SilentAfterSeconds is null || group.Paused || _earliestArrival == long.MaxValue
            ? null
            : new DateTimeOffset(_earliestArrival, TimeSpan.Zero)
                + Silence
                - services.Time.GetUtcNow();

    public void Add(EventBatch.Item item, Verdict verdict)
    {
        _earliestArrival = Math.Min(_earliestArrival, item.Event.PublishedAt.UtcTicks);
        if (!verdict.IsAnomaly || _settings!.Output is null)
            return;

        Add("anomaly", item.Event.Message.Id, item.Row.Key!, writer =>
        {
            writer.WriteString("event", item.Event.Message.Id);
            writer.WriteString("time", item.Row.Time!.Value);
            writer.WriteNumber("value", item.Row.Actual!.Value);
            writer.WriteNumber("expected", verdict.Expected);
            writer.WriteNumber("lower", verdict.Lower);
            writer.WriteNumber("upper", verdict.Upper);
            writer.WriteNumber("score", verdict.Score);
            writer.WriteString(
                "reason",
                verdict.IsStuck ? "stuck"
                    : item.Row.Actual > verdict.Expected ? "high"
                    : "low"
            );
        });
    }

    /// <summary>Adds an alert for each key that has fallen silent since a time, and returns the time up to which keys were checked.</summary>
    public async Task<long> CheckSilenceAsync(
        long checkedTicks,
        KeyCache keys,
        CancellationToken cancellationToken
    )
    {
        var stored = await services.Store.ListByArrivalAsync(
            lease,
            checkedTicks,
            KeysPerCheck,
            cancellationToken
        );
        var known = stored.Count == KeysPerCheck ? stored[^1].ArrivalTicks : long.MaxValue;
        var cutoff = Math.Min(known, (services.Time.GetUtcNow() - Silence).UtcTicks);

        List<StoredKey> waiting;
        lock (keys.Gate)
            waiting =
            [
                .. stored.Where(key => !keys.IsChanged(key.Key)),
                .. keys.Changed.Where(key => key.ArrivalTicks > checkedTicks),
            ];
        foreach (var key in waiting.Where(key => key.ArrivalTicks <= cutoff))
        {
            var arrival = new DateTimeOffset(key.ArrivalTicks, TimeSpan.Zero);
            Add("silence", $"silence-{lease.Partition}-{key.ArrivalTicks}", key.Key, writer =>
                writer.WriteString("lastEventAt", arrival)
            );
        }

        _earliestArrival = waiting
            .Select(key => key.ArrivalTicks)
            .Where(ticks => ticks > cutoff)
            .Append(known)
            .Min();
        return Math.Max(checkedTicks, cutoff);
    }

    public async Task PublishAsync(CancellationToken cancellationToken)
    {
        while (_pending.Count > 0)
        {
            var count = Math.Min(_pending.Count, EventChecks.MaxBatch);
            await services.Log.PublishAsync(
                _settings!.Output!,
                _pending[..count],
                cancellationToken
            );
            _pending.RemoveRange(0, count);
        }
    }

    private void Add(string type, string cause, string key, Action<Utf8JsonWriter> details)
    {
        var data = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(data))
        {
            writer.WriteStartObject();
            writer.WriteString("learner", group.Group);

            // An erasure finds a short identifier only under the name of its column.
            writer.WriteStartObject("entity");
            foreach (var (name, value) in KeyFields.Split(group.Learner!.Online.PerKey, key))
                writer.WriteString(name, value);
            writer.WriteEndObject();
            details(writer);
            writer.WriteEndObject();
        }

        // Learners of different topics may share a name and an output topic.
        _pending.Add(
            new()
            {
                Id = EventJson.GetPredictionId(group, $"{group.Topic}:{cause}"),
                Key = key,
                Type = type,
                Data = data.WrittenMemory,
            }
        );
    }
}
