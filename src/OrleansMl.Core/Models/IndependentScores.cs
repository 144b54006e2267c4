using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Models;

/// <summary>
/// A model's scores on later rows or on other entities, for a run with temporal or group leakage. Its held-out rows have close relatives
/// in training, so these scores stand in for theirs. The dataset keeps its split, because other versions rely on it.
/// </summary>
public static class IndependentScores
{
    /// <summary>The name of the evaluation.</summary>
    public const string Split = "independent";

    /// <summary>Stands for scores that a run needs and cannot have, so that no rule passes on the others.</summary>
    public static Evaluation Unknown { get; } =
        new()
        {
            Split = Split,
            Examples = 0,
            Metrics = new Dictionary<string, double>(),
        };

    /// <summary>Returns a version's scores; null if it has none.</summary>
    public static Evaluation? Of(IEnumerable<Evaluation> evaluations) =>
        evaluations.FirstOrDefault(each => each is { Split: Split, Examples: > 0 });

    /// <summary>Returns whether two versions have scores on the same folds, where their baselines agree in all but each model's own loss.</summary>
    public static bool AreOnSameRows(IEnumerable<Evaluation> one, IEnumerable<Evaluation> other) =>
        (Of(one), Of(other)) is ({ } first, { } second)
        && first.Examples == second.Examples
        && first
            .Baseline.Where(metric => metric.Key != "loss")
            .All(metric =>
                !second.Baseline.TryGetValue(metric.Key, out var score)
                || ((float)score).Equals((float)metric.Value)
            );

    /// <summary>Returns whether a version's split flatters it, and it has no other scores.</summary>
    public static bool AreMissing(
        IEnumerable<Evaluation> evaluations,
        IReadOnlyList<TrainingWarning>? warnings
    ) =>
        Of(evaluations) is null
        && (
            ColumnOf(warnings, TrainingWarningCodes.TemporalLeakage)
            ?? ColumnOf(warnings, TrainingWarningCodes.GroupLeakage)
        )
            is not null;

    /// <summary>Says what a rule has read instead of the held-out scores.</summary>
    /// <param name="areKnown">Whether the version has such scores, and not <see cref="Unknown"/>.</param>
    internal static string Explain(IReadOnlyList<TrainingWarning>? warnings, bool areKnown)
    {
        var (option, rows) =
            ColumnOf(warnings, TrainingWarningCodes.TemporalLeakage) is { } time
                ? ($"--time {time}", $"later rows by '{time}'")
            : ColumnOf(warnings, TrainingWarningCodes.GroupLeakage) is { } group
                ? ($"--group {group}", $"unseen values of '{group}'")
            : ("--time or --group", "independent rows");
        var finding = areKnown
            ? $"so its scores on {rows} count"
            : $"and it could not be scored on {rows}. Import the dataset with {option}";
        return $"the random split flatters the new version, {finding}. To accept that split's scores, train with 'trust_split: true'";
    }

    /// <summary>Returns the column that a warning names; null without that warning.</summary>
    internal static string? ColumnOf(IReadOnlyList<TrainingWarning>? warnings, string code) =>
        warnings?.FirstOrDefault(warning => warning.Code == code)?.Column;
}
