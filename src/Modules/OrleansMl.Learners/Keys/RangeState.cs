using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Detection;
using OrleansMl.Learners.Outliers;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Keys;

/// <summary>What the keys of one partition share. It is stored as JSON with each checkpoint. Not thread-safe.</summary>
internal sealed class RangeState
{
    // One bit of a byte for each.
    private const int FirstEvents = 8;

    /// <summary>See <see cref="RangeFingerprint"/>.</summary>
    public required string Fingerprint { get; set; }

    /// <summary>The model and the fields as the learner's definition names them, which no promotion changes.</summary>
    public string? Definition { get; set; }

    public string? KeyField { get; set; }

    /// <summary>Whether the keys have their link only because the definition names it, so that they fit no definition without one.</summary>
    public bool OverridesLink { get; set; }

    /// <summary>Null for a detector.</summary>
    public VersionHistory? History { get; set; }

    /// <summary>The number of keys, while they are set aside.</summary>
    public long KeysSetAside { get; set; }

    /// <summary>The positions of the dead letters, while the keys are set aside.</summary>
    public IReadOnlyList<long>? DeadSetAside { get; set; }

    public long Limited { get; set; }

    /// <summary>The value of <see cref="Events"/> at the latest limited event.</summary>
    public long LimitedAt { get; set; }

    /// <summary>The terms and errors of the first events, until there are enough to check them against each other.</summary>
    public List<double[]>? Unchecked { get; set; }

    /// <summary>The bits of <see cref="KeyState.FirstEvents"/> that proved to be outliers.</summary>
    public byte FirstOutliers { get; set; }

    /// <summary>The position from which the keys are rebuilt.</summary>
    public required long Start { get; init; }

    /// <summary>The position up to which the keys were learned before their last rebuild. Monitoring has counted those events.</summary>
    public long MonitoredFrom { get; set; }

    public long Events { get; set; }

    public long Anomalies { get; set; }

    /// <summary>The value of <see cref="Events"/> when a key last looked like a running total.</summary>
    public long? CounterAt { get; set; }

    /// <summary>Whether all plausible actual values were integers of at least 0.</summary>
    public bool HasOnlyCounts { get; set; }

    /// <summary>Whether predictions that would be negative are 0.</summary>
    internal bool IsNonNegative =>
        (HasOnlyCounts && Events >= FirstEvents) || History?.Current.HasLogLink is true;

    /// <summary>Keys whose last event arrived by this time, in UTC ticks, have had their alert for silence.</summary>
    public long SilenceTicks { get; set; }

    /// <summary>Null for a detector.</summary>
    public MixedEffects? Effects { get; set; }

    public ProgressiveScores Scores { get; set; } = new();

    /// <summary>Whether the version's positive class is the negative one of the keys.</summary>
    internal bool IsFlipped { get; set; }

    public static RangeState Parse(string json) => RangeStateReader.Read(json);

    /// <summary>Discards a key's correction if one of the partition's first events spoiled it.</summary>
    public void Repair(KeyState key)
    {
        if ((key.FirstEvents & FirstOutliers) != 0)
            key.ForgetCorrection();
    }

    public string ToJson() => JsonSerializer.Serialize(this, ContractsJson.Options);

    /// <summary>Scores an event of a model's key, and then learns it.</summary>
    /// <param name="time">The time that the event names, if any.</param>
    /// <returns>The prediction that a caller would have got before the event; null for a late event.</returns>
    public double? Learn(
        KeyState key,
        LoggedEvent logged,
        DateTimeOffset? time,
        Span<double> terms,
        double shared,
        double actual,
        double retention,
        long keys
    )
    {
        Repair(key);
        key.BaseVersionId = History!.Current.Id;
        key.Layout = History.Current.Layout;

        var isBinary = Effects!.IsBinary;
        var score = KeyCorrection.ToScore(Orient(shared), Effects.Link);
        double[]? first = Unchecked is null
            ? null
            : [isBinary ? 0 : actual - shared, score, .. terms[CorrectionTerms.Fixed..]];

        // A time in the future would make the next events late.
        var recency = time is { } own
            ? (key.Timeline ??= new()).Add(
                Math.Min(own.UtcTicks, logged.PublishedAt.UtcTicks),
                key.Events,
                retention
            )
            : new(retention);
        var learned = Effects.Learn(key, terms, Orient(shared), Orient(actual), recency, keys);
        var predicted = Orient(learned.Predicted);
        if (IsNonNegative && key.Events > 0)
            predicted = Math.Max(0, predicted);
        var gain = learned.IsLimited
            ? 0
            : Scores.Add(key.Events, actual, shared, predicted, LearnerMetric.Of(isBinary));
        key.Record(logged, time ?? logged.PublishedAt, actual, predicted, shared, gain);
        Events++;
        if (learned.IsLimited)
        {
            CountLimited();
            return recency.IsLate ? null : predicted;
        }

        HasOnlyCounts &= actual >= 0 && double.IsInteger(actual);
        if (!recency.IsLate)
            key.AddSample(
                new(logged.Message.Data, logged.Position, learned.Weight, learned.Moment, score),
                retention
            );
        if (first is not null)
            CheckFirstEvents(key, first);
        return recency.IsLate ? null : predicted;
    }

    /// <summary>Scores an event of a detector's key, and then learns it.</summary>
    public Verdict Observe(
        KeyState key,
        LoggedEvent logged,
        DateTimeOffset time,
        double value,
        DetectorRules rules
    )
    {
        var verdict = (key.Detector ??= new()).Observe(time.ToUnixTimeMilliseconds(), value, rules);
        key.Record(logged, time, value, verdict);
        Events++;
        Anomalies += verdict.IsAnomaly ? 1 : 0;
        if (key.Detector.LooksLikeCounter)
            CounterAt = Events;
        return verdict;
    }

    private double Orient(double value) => IsFlipped ? 1 - value : value;

    private void CountLimited()
    {
        Limited++;
        LimitedAt = Events;
    }

    private void CheckFirstEvents(KeyState key, double[] latest)
    {
        var rows = Unchecked!;
        key.FirstEvents |= (byte)(1 << rows.Count);
        rows.Add(latest);
        if (rows.Count < FirstEvents)
            return;

        Unchecked = null;
        var isOutlier = RobustRange.FindOutliers(rows);
        if (!isOutlier.Contains(true))
            return;

        Effects = MixedEffects.Create(latest.Length, Effects!.Link);
        Scores = new();
        foreach (var (i, row) in rows.Index())
        {
            if (isOutlier[i])
            {
                FirstOutliers |= (byte)(1 << i);
                CountLimited();
                continue;
            }

            var shared = KeyCorrection.ToValue(row[1], Effects.Link);
            Effects.Learn(new(), row, shared, shared + row[0], new(Retention: 1), keys: 1);
        }
    }
}
