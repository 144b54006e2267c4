using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Keys.Detection;

namespace OrleansMl.Core.Keys;

/// <summary>What the keys of one partition share. It is stored as JSON with each checkpoint. Not thread-safe.</summary>
internal sealed class RangeState
{
    /// <summary>Identifies the fields and the shared version that the keys were learned for.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>The position from which the keys are rebuilt.</summary>
    public required long Start { get; init; }

    /// <summary>The position up to which the keys were learned before their last rebuild. Monitoring has counted those events.</summary>
    public long MonitoredFrom { get; init; }

    public long Events { get; set; }

    public long Anomalies { get; set; }

    /// <summary>Keys whose last event arrived by this time, in UTC ticks, have had their alert for silence.</summary>
    public long SilenceTicks { get; set; }

    /// <summary>Null for a detector.</summary>
    public MixedEffects? Effects { get; init; }

    public ProgressiveScores Scores { get; init; } = new();

    public static RangeState Parse(string json) =>
        JsonSerializer.Deserialize<RangeState>(json, ContractsJson.Options)!;

    public string ToJson() => JsonSerializer.Serialize(this, ContractsJson.Options);

    /// <summary>Scores an event of a model's key, and then learns it.</summary>
    /// <returns>The prediction that a caller would have got before the event.</returns>
    public double Learn(
        KeyState key,
        LoggedEvent logged,
        Span<double> terms,
        double shared,
        double actual,
        double retention
    )
    {
        var predicted = Effects!.Learn(key, terms, shared, actual, retention);
        key.Record(
            logged,
            actual,
            predicted,
            shared,
            Scores.Add(key.Events, actual, shared, predicted, LearnerMetric.Of(Effects.IsBinary))
        );
        Events++;
        return predicted;
    }

    /// <summary>Scores an event of a detector's key, and then learns it.</summary>
    public Verdict Observe(
        KeyState key,
        LoggedEvent logged,
        DateTimeOffset time,
        double value,
        double falseAlarmRate
    )
    {
        var verdict = (key.Detector ??= new()).Observe(
            time.ToUnixTimeMilliseconds(),
            value,
            falseAlarmRate
        );
        key.Record(logged, time, value, verdict);
        Events++;
        Anomalies += verdict.IsAnomaly ? 1 : 0;
        return verdict;
    }
}
