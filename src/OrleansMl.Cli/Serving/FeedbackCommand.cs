using System.CommandLine;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Cli.Serving;

internal static class FeedbackCommand
{
    // Maximum feedback items per request.
    private const int Batch = 1000;

    public static Command Build()
    {
        var command = new Command(
            "feedback",
            "Report the actual outcomes of predictions. Only the first outcome of a prediction counts, unless it is corrected."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var prediction = command.Option<string?>(
            "--prediction ID",
            "The prediction ID, as printed by oml predict or returned in the X-Prediction-Id header."
        );
        var value = command.Option<double?>(
            "--value",
            "The outcome of the prediction. Higher is better, so report an error or a cost as a negative value. The value must be 0 or 1, unless the model's traffic policy sets 'outcome' to 'number'."
        );
        var file = command.Option<string?>(
            "--file FILE",
            "A file of outcomes: a JSON array, JSON Lines, or CSV with one column per field. Use '-' to read standard input. Each outcome has the prediction ID in 'prediction', or with continuous training, the application's own 'key'. As ground truth, add 'label' (the true class), 'actual' (the true number or grade) or 'spans' (the true entities), or say \"unobservable\": true. If the request had several rows, give the row's index in 'row' (default 0). As a reward for traffic experiments, add 'value' (higher is better). If you report only a 'value', you can omit the prediction ID. In that case, set 'version' to the model version and 'id' to any unique string."
        );
        var encoding = TextFiles.AddEncodingOption(command);
        var decimalMark = command.Option<string?>(
            "--decimal-mark MARK",
            "The decimal separator in a CSV file: a period (.) or a comma (,). Default: detected."
        );
        decimalMark.AcceptOnlyFromAmong(".", ",");
        var correct = command.Option<bool>(
            "--correct",
            "Replace the outcomes that were reported earlier for the same rows."
        );
        var labelName = command.Option<string?>(
            "--label-name COLUMN",
            "The label that the outcomes are about, unless they have a 'labelName'. They then count only for versions that predict it."
        );
        command.Examples(
            "oml model feedback fashion --prediction 7-3-19ab3c4d5e6-9f3a01c2b4d5e6f7 --value 1",
            "oml model feedback fashion --file outcomes.json"
        );
        command.Validates(result =>
        {
            var one = result.GetValue(prediction) is not null;
            if (
                one == (result.GetValue(file) is not null)
                || one != (result.GetValue(value) is not null)
            )
                result.AddError("specify either --prediction with --value, or --file.");
        });
        return command.Runs(async session =>
        {
            var outcomes = session.Get(file) is { } path
                ? await OutcomeFile.ReadAsync(
                    session,
                    path,
                    session.Get(encoding),
                    session.Get(decimalMark)?[0]
                )
                :
                [
                    new OutcomeReport
                    {
                        Prediction = PredictionId.Parse(session.Get(prediction)!),
                        Value = session.Get(value)!.Value,
                    },
                ];
            var total = new FeedbackResult();
            foreach (
                var batch in outcomes
                    .Select(outcome =>
                        outcome is null
                            ? outcome!
                            : outcome with
                            {
                                Correction = outcome.Correction || session.Get(correct),
                                LabelName = outcome.LabelName ?? session.Get(labelName),
                            }
                    )
                    .Chunk(Batch)
            )
            {
                // People send a file again, or a longer export of the same table.
                var response = await session.Client.Models.SendWithoutNewIdsAsync(
                    session.Get(model),
                    batch,
                    session.Stopping
                );
                total = new FeedbackResult
                {
                    Counted = total.Counted + response.Counted,
                    Repeated = total.Repeated + response.Repeated,
                    Late = total.Late + response.Late,
                    Corrected = total.Corrected + response.Corrected,
                    Quality = Add(total.Quality, response.Quality),
                };
            }
            session.Result(total, () => Show(session, total));
            if (total.Quality?.Warning is { } warning)
                session.Note($"warning: {warning}");
            if (total.Quality?.Ambiguous > 0)
                session.Note(
                    "warning: some outcomes equal their key's last one, and counted as repeated although the key was predicted again. If they are new cases, send them with an 'id'."
                );
            if (
                total.Quality is null
                && outcomes.Any(outcome =>
                    outcome is not { Label: null, Actual: null, Spans: null }
                )
            )
                session.Note(
                    "warning: 'label' and 'actual' were not recorded, because the model's quality is not monitored."
                );
        });
    }

    private static JoinResult? Add(JoinResult? first, JoinResult? second) =>
        first is null || second is null
            ? first ?? second
            : new JoinResult
            {
                Joined = first.Joined + second.Joined,
                Repeated = first.Repeated + second.Repeated,
                Ambiguous = first.Ambiguous + second.Ambiguous,
                Mismatched = first.Mismatched + second.Mismatched,
                Unknown = first.Unknown + second.Unknown,
                Corrected = first.Corrected + second.Corrected,
                Warning = first.Warning ?? second.Warning,
            };

    private static void Show(CliSession session, FeedbackResult total)
    {
        if (total.Quality is null || total.Counted + total.Repeated + total.Late > 0)
            session.Line(
                $"{total.Counted} counted, {total.Repeated} already reported, {total.Late} too late"
            );
        if (total.Quality is { } quality)
            session.Line(
                $"ground truth: {quality.Joined} joined with predictions, {quality.Repeated} already reported, {quality.Unknown - quality.Mismatched} without a stored prediction"
            );
        if (total.Quality is { Mismatched: > 0 and var mismatched })
            session.Line($"{mismatched} for another label");
        if (Math.Max(total.Corrected, total.Quality?.Corrected ?? 0) is > 0 and var corrected)
            session.Line($"{corrected} corrected");
    }
}
