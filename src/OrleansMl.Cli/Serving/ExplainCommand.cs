using System.CommandLine;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Cli.Serving;

internal static class ExplainCommand
{
    public static Command Build()
    {
        var command = new Command(
            "explain",
            "Explain a stored prediction with the version and the inputs that it had."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var prediction = command.Option<string?>(
            "--prediction ID",
            "The prediction ID. For a later row of a request, append its index, as in ID.3."
        );
        var key = command.Option<string?>(
            "--key VALUE",
            "A value of the key of continuous training, such as an order number. Its latest prediction is explained."
        );
        var method = command.Option(
            "--method",
            "shapley-sampling, occlusion, or shapley (exact, for boosted trees).",
            otherwise: "shapley-sampling"
        );
        method.AcceptOnlyFromAmong("shapley-sampling", "occlusion", "shapley");
        var explainedClass = command.Option<string?>(
            "--class LABEL",
            "The class to explain. Default: the predicted class, or 'true' for a binary output."
        );
        command.Examples(
            "oml model explain late-orders --key 10248",
            "oml model explain late-orders --prediction 7-3-19ab3c4d5e6-9f3a01c2b4d5e6f7"
        );
        command.Validates(result =>
        {
            if ((result.GetValue(prediction) is null) == (result.GetValue(key) is null))
                result.AddError("specify either --prediction or --key.");
        });
        return command.Runs(async session =>
        {
            var query = new StoredPredictionQuery
            {
                Key = session.Get(key),
                Explain = new()
                {
                    Method = PredictCommand.ParseMethod(session.Get(method)),
                    Class = session.Get(explainedClass),
                },
            };
            if (session.Get(prediction) is { } text)
            {
                var (id, row) = PredictionIds.Parse(text, session.Get(model));
                query = query with { Prediction = id, Row = row };
            }

            var explanation = await session.Client.Models.ExplainPredictionAsync(
                session.Get(model),
                query,
                session.Stopping
            );
            session.Result(explanation, () => Show(session, explanation));
            return ExitCodes.Done;
        });
    }

    private static void Show(CliSession session, PredictionExplanation explanation)
    {
        var source = explanation.IsRule ? "the rule of " : "";
        session.Line(
            $"{explanation.At.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC: {source}{explanation.Model}@{explanation.Version} predicted {Describe(explanation.Served)}"
        );
        if (explanation.Calibrated is { } calibrated)
            session.Line($"calibrated: {Describe(calibrated)}");
        if (explanation.ExplainedValue is { } value)
            session.Line(
                $"explained{(explanation.ExplainedClass is { } name ? $" class '{name}'" : "")}: {value:0.####}, baseline {explanation.Baseline:0.####}"
            );
        if (explanation.Inputs.Count > 0)
            session.Table(
                explanation.Inputs,
                ("input", input => input.Name),
                ("value", input => input.Value?.ReplaceLineEndings(" ") ?? "(missing)"),
                ("contribution", input => $"{input.Contribution:+0.####;-0.####;0}")
            );
        foreach (var note in explanation.Notes)
            session.Line($"note: {note}");
    }

    private static string Describe(ServedValue value) =>
        value switch
        {
            { Label: { } label, Probabilities: { } all } =>
                $"'{label}' with probability {all.GetValueOrDefault(label):0.####}",
            { Label: { } label } => $"'{label}'",
            { Lower: not null } =>
                $"{value.Number:0.####} ({value.Lower:0.####} to {value.Upper:0.####})",
            _ => $"{value.Number:0.####}",
        };
}
