using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using static System.FormattableString;

namespace OrleansMl.Core.Outcomes;

/// <summary>Validates the settings of continuous training.</summary>
public static class RetrainingPolicyChecks
{
    private const int MaxKept = 20;
    private const int MaxListed = 1_000;
    private const int MaxNameLength = 200;
    private const int MaxWaitSeconds = 400 * 86_400;
    private const double MinInterval = 0.5;
    private const double MaxInterval = 0.99;

    public static IEnumerable<string> Problems(RetrainingPolicy? policy)
    {
        if (policy is null)
            yield break;

        if (policy.Keep.Count > MaxKept)
            yield return $"retraining.keep: expected at most {MaxKept} columns, got {policy.Keep.Count}.";
        foreach (var name in policy.Key is null ? policy.Keep : [policy.Key, .. policy.Keep])
        {
            if (name is not { Length: > 0 and <= MaxNameLength } || name.Any(char.IsControl))
                yield return $"retraining: expected column names of 1 to {MaxNameLength} printable characters in 'key' and 'keep', got one of {name?.Length ?? 0} characters.";
            else if (OutcomeColumns.IsOwn(name))
                yield return $"retraining: the column name '{name}' is reserved for the rows' own columns. Rename it in the requests.";
        }

        foreach (
            var (name, values) in new[]
            {
                ("candidateInputs", policy.CandidateInputs),
                ("classes", policy.Classes),
            }
        )
        {
            if (
                values?.Count > MaxListed
                || values?.Any(value => value is not { Length: > 0 and <= MaxNameLength }) is true
            )
                yield return $"retraining.{name}: expected at most {MaxListed} names of 1 to {MaxNameLength} characters.";
        }

        if (policy.CandidateInputs?.FirstOrDefault(OutcomeColumns.IsOwn) is { } reserved)
            yield return $"retraining.candidateInputs: the column name '{reserved}' is reserved for the rows' own columns. Rename it in the requests.";
        if (policy.WaitSeconds is < 1 or > MaxWaitSeconds)
            yield return $"retraining.waitSeconds: expected 1 to {MaxWaitSeconds} (400 days), got {policy.WaitSeconds}.";
        if (policy is { DefaultOutcome: not null, WaitSeconds: null })
            yield return "retraining.defaultOutcome: needs a waiting time (waitSeconds, or --wait), after which it applies.";
        if (policy.Interval is not (null or (>= MinInterval and <= MaxInterval)))
            yield return Invariant(
                $"retraining.interval: expected {MinInterval} to {MaxInterval}, got {policy.Interval}."
            );
        if (policy.MinOutcomes is < 1 or > IOutcomeRowStore.MaxCounted)
            yield return $"retraining.minOutcomes: expected 1 to {IOutcomeRowStore.MaxCounted}, got {policy.MinOutcomes}.";
    }

    /// <summary>Returns the settings that do not suit the model.</summary>
    public static IEnumerable<string> Problems(RetrainingPolicy policy, RetrainedTask task)
    {
        var model = task.Version.Id.Name;
        if (KeptColumns.WithCandidates(policy).Contains(task.Label))
            yield return $"'{task.Label}' is the label of '{model}', so requests cannot send it as a key or a kept column.";
        if (policy.Interval is not null && task.IsClassifier)
            yield return $"interval: expected a regression, but '{model}' is a classifier.";
        if (policy.Calibrate && !task.IsClassifier)
            yield return $"calibrate: expected a classifier, but '{model}' is a regression.";
        if (policy.DefaultOutcome is not { } outcome)
            yield break;

        if (
            task is { IsClassifier: true, Classes.Count: > 0 }
            && ClassSpelling.Find([.. task.Classes.Union(policy.Classes ?? [])], outcome) is null
        )
            yield return $"defaultOutcome: expected a class of '{model}' ({string.Join(", ", task.Classes.Take(MaxKept))}), got '{outcome}'.";
        if (!task.IsClassifier && new GroundTruth(outcome, null).AsNumber() is null)
            yield return $"defaultOutcome: expected a number, because '{model}' is a regression, got '{outcome}'.";
    }

    /// <summary>Returns the settings that were given, because all of them concern outcomes.</summary>
    public static IEnumerable<string> Problems(RetrainingPolicy policy, TopicTask task)
    {
        (string Name, bool IsSet)[] settings =
        [
            ("key", policy.Key is not null),
            ("keep", policy.Keep.Count > 0),
            ("waitSeconds", policy.WaitSeconds is not null),
            ("defaultOutcome", policy.DefaultOutcome is not null),
            ("minOutcomes", policy.MinOutcomes is not null),
            ("durable", policy.Durable is true),
            ("interval", policy.Interval is not null),
            ("calibrate", policy.Calibrate),
            ("hasRule", policy.HasRule),
            ("candidateInputs", policy.CandidateInputs is not null),
            ("classes", policy.Classes is not null),
        ];
        return settings
            .Where(setting => setting.IsSet)
            .Select(setting =>
                $"{setting.Name}: this setting does not apply, because '{task.Version.Id.Name}' learns from the topic '{task.Topic}' instead of outcomes; remove it."
            );
    }
}
