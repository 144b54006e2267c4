using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Selects the events and learned keys of one topic to erase, and counts those that must be listed instead.</summary>
internal sealed class TopicFilter(RowTrace trace, string topic) : ITopicFilter
{
    private const string Kind = "topic";

    private readonly ErasedValues _values = trace.Attempt.ValuesInRows(topic);
    private readonly HashSet<EventPosition> _otherEvents = [];
    private readonly HashSet<string> _otherKeys = [];
    private readonly HashSet<string> _doubtfulKeys = [];
    private RowDoubts _doubts;

    private bool HasOtherMatches => _values.Everywhere != _values;

    public bool Removes(LoggedEvent logged)
    {
        var keys = trace.Map.OfTopic(topic);
        var verdict =
            keys.Count == 0 ? RowVerdict.Kept : trace.Links.Judge(trace.ToRow(topic, logged), keys);
        if (verdict is RowVerdict.Erased || JsonEraser.Concerns(_values, logged.Message))
            return true;

        _doubts = _doubts.Add(verdict);
        if (HasOtherMatches && JsonEraser.Concerns(_values.Everywhere, logged.Message))
            _otherEvents.Add(new(logged.Partition, logged.Position));
        return false;
    }

    public bool Removes(LearnedKey key)
    {
        if (ErasedKeys.Identifies(_values, key.Key, key.Fields))
            return true;

        // The key may also have learned from someone else's expired events, so all that it counts must be known as erased.
        var removed = FindEvents(key);
        var erased = trace.Links.Find(EventKeyMap.LearnerKey(topic), EventKeyMap.ToRow(key, 0));
        if (key.Events > 0 && Math.Max(removed.Count, erased ?? 0) >= key.Events)
            return true;

        if (erased >= 0)
            _doubtfulKeys.Add(key.Key);
        if (
            HasOtherMatches
            && (
                ErasedKeys.Identifies(_values.Everywhere, key.Key, key.Fields)
                || key.Samples.Any(sample =>
                    !removed.Contains(sample.Position) && Concerns(_values.Everywhere, sample.Data)
                )
            )
        )
            _otherKeys.Add(key.Key);
        return false;
    }

    public IReadOnlySet<long> FindEvents(LearnedKey key)
    {
        var byPosition = EventKeyMap.PositionKey(topic);
        return key
            .Positions.Union(key.Samples.Select(sample => sample.Position))
            .Where(position => trace.Links.Find(byPosition, EventKeyMap.ToRow(key, position)) >= 0)
            .Concat(
                key.Samples.Where(sample => Concerns(_values, sample.Data))
                    .Select(sample => sample.Position)
            )
            .ToHashSet();
    }

    /// <summary>Lists what the filter has kept although it may be the person's. Call it after one search.</summary>
    public void Report()
    {
        var attempt = trace.Attempt;
        _doubts.Report(attempt, Kind, topic, "event");
        if (_doubtfulKeys.Count > 0)
            attempt.ReportDoubt(
                Kind,
                topic,
                $"{Plurals.Count(_doubtfulKeys.Count, "learned key")} of erased events, which also learned from expired ones; reset or erase the keys"
            );
        if (_otherEvents.Count > 0)
            attempt.ReportOtherRows(Kind, topic, Plurals.Count(_otherEvents.Count, "event"));
        if (_otherKeys.Count > 0)
            attempt.ReportOtherRows(Kind, topic, Plurals.Count(_otherKeys.Count, "learned key"));
    }

    private static bool Concerns(ErasedValues values, ReadOnlyMemory<byte> data) =>
        JsonEraser.Concerns(values, new EventMessage { Id = "", Data = data });
}
