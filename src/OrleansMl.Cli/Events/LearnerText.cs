using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Cli.Events;

internal static class LearnerText
{
    private const int MaxEvents = 10;

    public static void Show(CliSession session, LearnerSnapshot learner)
    {
        var learned = learner.Anomalies is { } anomalies
            ? $"{Counted(anomalies, "alert")} for anomalies"
            : $"corrections to {learner.Spec.Model}@{learner.Version}";
        if (!learner.IsStalled || learner.Events > 0)
            session.Line(
                $"{learner.Name}: {Counted(learner.Keys, "key")}, {Counted(learner.Events, "event")}, {learned}"
            );
        if (learner.Lag > 0)
            session.Line($"not learned yet: {Counted(learner.Lag, "event")}");
        if (learner.Limited > 0)
            session.Line($"limited: {Counted(learner.Limited, "event")}");
        if (learner.KeysSetAside > 0)
            session.Line($"set aside: {Counted(learner.KeysSetAside, "key")}");
        if (learner.Scores.Count > 0)
            session.Table(
                learner.Scores,
                ("earlier events", score => score.Age),
                ("events", score => TextFormat.Count(score.Events)),
                ($"shared {learner.Metric}", score => TextFormat.Number(score.Shared)),
                ($"per-key {learner.Metric}", score => TextFormat.Number(score.PerKey))
            );
        if (learner.TopKeys.Count + learner.WorstKeys.Count > 0)
            session.Table(
                learner.TopKeys.Concat(learner.WorstKeys.Reverse()).ToList(),
                (learner.Spec.Online.PerKey, key => key.Key),
                ("events", key => TextFormat.Count(key.Events)),
                (learner.Anomalies is null ? "gain" : "anomalies", key =>
                    key.Gain is { } gain ? TextFormat.Number(gain) : $"{key.Anomalies}"
                )
            );

        Warn(session, learner.Warnings);
        if (learner.Dead > 0)
            Warn(
                session,
                [
                    $"{Counted(learner.Dead, "event")} could not be learned. List them: oml topic dead {learner.Topic} {learner.Name}",
                ]
            );
    }

    public static void Show(CliSession session, KeySnapshot key)
    {
        session.Line($"{key.Key}: {Counted(key.Events, "event")}");
        if (key.Recent is not [_, ..] recent)
            return;

        session.Table(
            recent.TakeLast(MaxEvents).ToList(),
            ("time", each => TextFormat.Time(each.Time)),
            ("actual", each => TextFormat.Number(each.Actual)),
            ("predicted", each => TextFormat.Number(each.Predicted)),
            (key.Version is null ? "expected range" : "shared", each =>
                each.Anomaly is { } score ? Describe(score) : TextFormat.Number(each.Shared!.Value)
            )
        );
    }

    public static void Show(CliSession session, KeyPrediction prediction)
    {
        var context = prediction.Anomaly is { } score
            ? Describe(score)
            : $"shared model: {TextFormat.Number(prediction.Shared!.Value)}";
        session.Line(
            $"{$"{prediction.Label} {TextFormat.Number(prediction.Value)}".Trim()} after {Counted(prediction.Events, "event")} ({context})"
        );
        session.Table(
            prediction
                .Contributions!.Where(part => part.Value != 0)
                .OrderByDescending(part => Math.Abs(part.Value))
                .ToList(),
            ("term", part => part.Key),
            (prediction.Label is null ? "contribution" : "log-odds", part =>
                TextFormat.Number(part.Value)
            )
        );
        Warn(session, prediction.Warnings ?? []);
    }

    private static string Describe(AnomalyScore score) =>
        score.IsWarmingUp
            ? "warming up"
            : $"{TextFormat.Number(score.Lower)} to {TextFormat.Number(score.Upper)}{(score.IsStuck ? ", stuck" : score.IsAnomaly ? ", anomaly" : "")}";

    private static string Counted(long count, string noun) =>
        $"{TextFormat.Count(count)} {noun}{(count == 1 ? "" : "s")}";

    private static void Warn(CliSession session, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
            session.Note($"warning: {warning}");
    }
}
