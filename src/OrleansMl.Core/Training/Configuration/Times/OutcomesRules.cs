using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Times;

/// <summary>Validates <c>outcomes</c> against the other keys.</summary>
internal static class OutcomesRules
{
    private const string Key = "outcomes";

    public static void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Outcomes is not { } outcomes)
            return;

        if ((outcomes.Wait is null) != (outcomes.Default is null))
            reading.ReportKey("", Key, "expected both 'wait' and 'default', or neither.");
        if (outcomes.Default is not null && config.Outputs.Count > 1)
            reading.ReportKey(Key, "default", "expected a model with one output.");
        if (!config.LearnsTableLabels)
            reading.ReportKey(
                "",
                Key,
                "this setting applies only to classifiers and regressions that train on a table without 'privacy'; remove it."
            );
        if (
            config.Inputs.Any(input => input.Column == outcomes.KnownAt)
            || config.Outputs.Any(output => output.Column == outcomes.KnownAt)
        )
            reading.ReportKey(
                Key,
                "known_at",
                $"'{outcomes.KnownAt}' is known only with the label, so it cannot be an input or an output."
            );
        if (
            outcomes.KnownAt is { } known
            && (known == config.Time || known == config.CrossValidation?.Time)
        )
            reading.ReportKey(
                Key,
                "known_at",
                $"expected another column than the time, got '{known}'. The time says when each row happened, and 'known_at' when its label was known."
            );
    }
}
