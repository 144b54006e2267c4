using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Keys;

/// <summary>Validates a learner's settings.</summary>
public static class LearnerChecks
{
    private const double MaxSilenceSeconds = 366 * 86_400;
    private const int MaxKeyFields = 8;

    /// <summary>Returns the settings with their topic filled in.</summary>
    /// <exception cref="InvalidInputException">A value is missing, out of range or inconsistent.</exception>
    public static LearnerSpec Check(string topic, string name, LearnerSpec? spec)
    {
        EventChecks.Name(topic, "topic");
        EventChecks.Name(name, "learner");
        if (spec?.Online is not { } online)
            throw new InvalidInputException(
                "online: expected { topic: TOPIC, per_key: FIELD }, got null."
            );
        if ((online.Topic ?? topic) != topic)
            throw new InvalidInputException(
                $"online.topic: expected '{topic}', the topic of the request, got '{online.Topic}'."
            );
        if (spec.Model is null == spec.Anomalies is null)
            throw new InvalidInputException(
                $"Expected either 'model' or 'anomalies', got {(spec.Model is null ? "neither" : "both")}."
            );

        EventChecks.Text(online.PerKey, 1, "online.per_key");
        var fields = KeyFields.Parse(online.PerKey);
        if (
            fields.Length > MaxKeyFields
            || fields.Contains("")
            || fields.DistinctBy(EventKeys.Fold).Count() != fields.Length
        )
            throw new InvalidInputException(
                $"online.per_key: expected up to {MaxKeyFields} different fields, got '{online.PerKey}'."
            );
        if (online.Time is not null)
            EventChecks.Text(online.Time, 1, "online.time");
        _ = LearnerSettings.LinkOf(spec);
        EventChecks.Text(online.From, 1, "online.from");
        EventChecks.Text(spec.Version, 0, "version");
        RequireRange("online.max_keys", online.MaxKeys, 1, 1e9);
        RequireRange("online.half_life", online.HalfLife, 1, 1e9);
        if (spec.Anomalies is { } anomalies)
            CheckDetector(topic, spec, anomalies);
        else
            EventChecks.Name(spec.Model!, "model");

        if (spec.Target is not null)
            EventChecks.Text(spec.Target, 1, "target");
        return spec with { Online = online with { Topic = topic } };
    }

    private static void CheckDetector(string topic, LearnerSpec spec, AnomalySettings anomalies)
    {
        if (
            spec.Target is not null
            || spec.Link is not null
            || spec.Version.Length > 0
            || spec.Online.HalfLife is not null
        )
            throw new InvalidInputException(
                "'target', 'version', 'link' and 'online.half_life' apply only to a model. Remove them."
            );

        EventChecks.Text(anomalies.Value, 1, "anomalies.value");
        if (anomalies.Time is not null)
            EventChecks.Text(anomalies.Time, 1, "anomalies.time");
        if (anomalies.Time is not null && anomalies.Time != LearnerSettings.TimeField(spec))
            throw new InvalidInputException(
                $"anomalies.time: expected '{spec.Online.Time}' as in online.time, or nothing, got '{anomalies.Time}'."
            );
        if (anomalies.TimeZone is not null)
            EventChecks.Text(anomalies.TimeZone, 1, "anomalies.time_zone");
        _ = LearnerSettings.RulesOf(spec);
        RequireRange("anomalies.min_deviation", anomalies.MinDeviation, 0, 1e18);
        if (anomalies.StuckAfter != 0)
            RequireRange("anomalies.stuck_after", anomalies.StuckAfter, 2, 1e9);
        RequireRange("anomalies.false_alarm_rate", anomalies.FalseAlarmRate, 0.0001, 0.05);
        RequireRange(
            "anomalies.silent_after_seconds",
            anomalies.SilentAfterSeconds,
            1,
            MaxSilenceSeconds
        );

        if (anomalies.Output is not null)
            EventChecks.Name(anomalies.Output, "topic");
        if (anomalies.Output == topic)
            throw new InvalidInputException(
                $"anomalies.output: must differ from the input topic '{topic}'."
            );
        if (anomalies is { Output: null, SilentAfterSeconds: not null })
            throw new InvalidInputException(
                "anomalies.silent_after_seconds: needs anomalies.output, the topic for the alerts."
            );
    }

    private static void RequireRange(string key, double? value, double min, double max)
    {
        if (value is { } number && !(number >= min && number <= max))
            throw new InvalidInputException(
                FormattableString.Invariant($"{key}: expected {min} to {max}, got {number}.")
            );
    }
}
