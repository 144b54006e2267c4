using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;
using static System.FormattableString;

namespace OrleansMl.Client.Typed;

/// <summary>Words the cluster's findings for a caller who wrote options in C#, and never saw the configuration.</summary>
internal static class OptionMessages
{
    // The first prefix that matches an error's path wins.
    private static readonly (string Path, string Option)[] Options =
    [
        ("trees.num_iterations", "Iterations"),
        ("trainer.epochs", "Iterations"),
        ("trees.learning_rate", "LearningRate"),
        ("trainer.optimizer", "LearningRate"),
        ("combiner", "HiddenLayers"),
        ("model_type", "Kind"),
        ("cross_validation", "Folds"),
        ("budget", "Budget"),
        ("dataset", "Dataset"),
        ("online.version_every", "VersionEvery"),
        ("start_from", "The served version"),
        ("input_features", "The properties (see Ignore and UseText)"),
        ("output_features[0].threshold", "Costs"),
        ("threshold", "Costs"),
        ("output_features[0].sample_weight", "Weight"),
        ("features", "Windows"),
        ("outcomes.known_at", "KnownAt"),
        ("outcomes", "DefaultOutcome"),
        ("output_features[0].query", "Query"),
        ("output_features[0].rate", "Rate"),
        ("output_features[0].time", "Time"),
        ("output_features[0].series", "Series"),
        ("output_features[0].known", "Known"),
        ("output_features[0].horizon", "Horizon"),
        ("output_features[0].interval", "Interval"),
        ("output_features[0].seasons", "Seasons"),
        ("output_features", "The label"),
    ];

    /// <summary>Awaits a call that submits a configuration, and throws its error with the names of options in place of lines and keys.</summary>
    /// <param name="yaml">The caller's own lines, with which the configuration begins.</param>
    public static async Task<T> WithOptionNamesAsync<T>(
        this Task<T> call,
        string model,
        string? yaml
    )
    {
        try
        {
            return await call;
        }
        catch (OrleansMlException error)
            when (error is { Code: OrleansMlErrorCodes.InvalidConfiguration, Details.Count: > 0 })
        {
            var lines = yaml?.TrimEnd().Split('\n').Length ?? 0;
            var problems = string.Join(
                ' ',
                error.Details.Select(detail => Describe(detail, lines))
            );
            throw new OrleansMlException(
                error.Status,
                error.Code,
                $"The model '{model}' cannot be trained. {problems}",
                error.Details
            )
            {
                Reason = error.Reason,
            };
        }
    }

    /// <summary>Returns a warning with the remedy in C#.</summary>
    public static string Describe(TrainingWarning warning) =>
        warning.Finding is { } finding && FindRemedy(warning) is { } remedy
            ? $"{finding} {remedy}"
            : warning.Message;

    private static string Describe(ApiErrorDetail detail, int ownLines)
    {
        if (detail.Line > 0 && detail.Line <= ownLines)
            return Invariant($"Yaml, line {detail.Line}, column {detail.Column}: {detail.Message}");

        var option = Array
            .Find(Options, entry =>
                detail.Path?.StartsWith(entry.Path, StringComparison.Ordinal) is true
            )
            .Option;
        return option is null
            ? detail.Problem ?? detail.Message
            : $"{option}: {detail.Problem ?? detail.Message}";
    }

    private static string? FindRemedy(TrainingWarning warning) =>
        warning.Code switch
        {
            TrainingWarningCodes.TargetLeakage =>
                $"If '{warning.Column}' is unknown at prediction time, add it to Ignore.",
            TrainingWarningCodes.Overfitting =>
                "Add properties that identify rows to Ignore, or add rows. If you set Iterations, lower it.",
            TrainingWarningCodes.TrainTestOverlap =>
                "Remove the duplicates, or set Splits.Group so that the rows of one entity stay in one split.",
            TrainingWarningCodes.BiasedSplit =>
                "Set another Splits.Seed, so that the rows are imported again.",
            TrainingWarningCodes.TemporalLeakage =>
                $"Set Splits = new() {{ Time = \"{warning.Column}\" }}.",
            TrainingWarningCodes.GroupLeakage =>
                $"Set Splits = new() {{ Group = \"{warning.Column}\" }}.",
            _ => null,
        };
}
