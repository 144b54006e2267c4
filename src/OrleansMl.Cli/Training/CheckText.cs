using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Training;

/// <summary>Prints the result of a training dry run.</summary>
internal static class CheckText
{
    private const int MaxFeatures = 200;

    public static void Show(CliSession session, RunCheck check)
    {
        session.Line(
            $"'{check.Name}' would train model {check.Model} on {check.Dataset}: {string.Join(", ", check.Rows.Where(r => r.Value > 0).Select(r => $"{TextFormat.Count(r.Value)} {r.Key} rows"))}"
        );
        session.Table(
            ["feature", "column", "type", "values in the training rows"],
            check
                .Inputs.Take(MaxFeatures)
                .Select(f => Row("input", f))
                .Concat(check.Outputs.Select(f => Row("output", f)))
        );
        if (check.Inputs.Count > MaxFeatures)
            session.Line($"and {Plurals.Count(check.Inputs.Count - MaxFeatures, "more input")}");

        var widths =
            $"{TextFormat.Count(check.Inputs.Sum(f => (long)f.Width))} input values, {TextFormat.Count(check.Outputs.Sum(f => (long)f.Width))} output values";
        // The size of trees is only known after training.
        session.Line(
            check.Parameters == 0
                ? $"model: {widths}"
                : $"network: {widths}, {TextFormat.Count(check.Parameters)} trainable parameters"
        );
        RunText.Notes(session, check.Notes);
        session.Line("");
        session.Line("# The resolved configuration, with settings derived from the data:");
        session.Line(check.Configuration.TrimEnd('\n'));
    }

    private static IReadOnlyList<string> Row(string side, RunCheckFeature feature) =>
        [
            $"{side} {feature.Name}",
            feature.Column == feature.Name ? "" : feature.Column,
            feature.Type,
            feature.Values,
        ];
}
