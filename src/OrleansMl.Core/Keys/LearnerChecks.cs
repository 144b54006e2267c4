using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;

namespace OrleansMl.Core.Keys;

/// <summary>Validates a learner's settings.</summary>
public static class LearnerChecks
{
    private const double MaxSilenceSeconds = 366 * 86_400;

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
        if (spec.Target is not null || spec.Version.Length > 0 || spec.Online.HalfLife is not null)
            throw new InvalidInputException(
                "'target', 'version' and 'online.half_life' apply only to a model. Remove them."
            );

        EventChecks.Text(anomalies.Value, 1, "anomalies.value");
        if (anomalies.Time is not null)
            EventChecks.Text(anomalies.Time, 1, "anomalies.time");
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
