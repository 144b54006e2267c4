using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Models;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Cli.Serving;

internal static class PredictCommand
{
    public static Command Build()
    {
        var command = new Command("predict", "Get predictions from a served model.");
        var model = command.Argument<string>(
            "MODEL",
            "The model, as name or name@reference. A name alone selects the champion, or the newest version if there is no champion."
        );
        var row = command.Option<string[]>(
            "--row FEATURE=VALUE",
            "One example's features, for example --row age=41 city=Oslo. For an image input, @PATH sends a file."
        );
        row.AllowMultipleArgumentsPerToken = true;
        var file = command.Option<string?>(
            "--file FILE",
            "A table or JSON file with the input rows, or an image, or a folder or ZIP file of images. Use '-' to read standard input. If the input is a table (CSV, Excel, Parquet, …), the command adds the predictions as columns and writes the result as CSV. JSON must be a list of objects or {\"instances\": […]}."
        );
        var output = command.Option<string?>(
            "--output CSV",
            "The file to write predictions to when the input is a table. Default: standard output."
        );
        var masks = command.Option<string?>(
            "--masks DIR",
            "The folder to save a segmentation model's masks in, as one PNG file for each image of --file."
        );
        var images = command.Option<string?>(
            "--images IDX",
            "An IDX file of images, optionally gzipped."
        );
        var index = command.Option<int[]>(
            "--index",
            "Zero-based index of an image. Default: the first image. You can repeat this option."
        );
        index.AllowMultipleArgumentsPerToken = true;
        var explain = command.Option<string?>(
            "--explain METHOD",
            "Show each feature's contribution to the prediction. METHOD is occlusion, shapley (exact, for boosted trees) or shapley-sampling. Requires --row or --file. If you pass a table, the output gets one extra column per feature, with that feature's contribution (per-row SHAP values)."
        );
        explain.AcceptOnlyFromAmong("occlusion", "shapley", "shapley-sampling");
        var explainedClass = command.Option<string?>(
            "--class LABEL",
            "The class to explain when you use --explain. Default: each row's predicted class. For a binary output, the default is the class 'true'."
        );
        var samples = command.Option(
            "--samples",
            "Number of sampled feature permutations, for shapley-sampling.",
            otherwise: 16
        );
        var baseline = command.Option(
            "--baseline",
            "The baseline for --explain. 'mean' uses each feature's mean in the training data, and 'zero' uses 0.",
            otherwise: "mean"
        );
        baseline.AcceptOnlyFromAmong("mean", "zero");
        var table = TableFlags.AddTo(command);
        command.Examples(
            "oml predict churn --row age=41 city=Oslo",
            "oml predict flowers --row image=@photo.jpg",
            "oml predict churn --file customers.csv --output scored.csv",
            "oml predict churn@champion --file customers.json --json",
            "oml predict churn --row age=41 city=Oslo --explain shapley-sampling",
            "oml predict churn --file customers.csv --explain shapley-sampling --output explained.csv",
            "oml predict fashion --images t10k-images-idx3-ubyte.gz --index 0 1 2"
        );
        command.Validates(result =>
        {
            var given =
                (result.GetValue(row) is { Length: > 0 } ? 1 : 0)
                + (result.GetValue(file) is null ? 0 : 1)
                + (result.GetValue(images) is null ? 0 : 1);
            if (given != 1)
                result.AddError("specify exactly one of --row, --file or --images.");
            if (result.GetValue(explain) is not null && result.GetValue(images) is not null)
                result.AddError("--explain requires --row or --file.");
            if (result.GetValue(explainedClass) is not null && result.GetValue(explain) is null)
                result.AddError("--class requires --explain.");
            if (result.GetValue(output) is not null && result.GetValue(file) is null)
                result.AddError("--output requires --file.");
            if (
                result.GetValue(masks) is not null
                && (
                    result.GetValue(file) is null or "-"
                    || (result.GetValue(output) ?? result.GetValue(explain)) is not null
                )
            )
                result.AddError(
                    "--masks requires --file with a path, and no --output or --explain."
                );
        });
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            var client = session.Client.Model(name, reference);
            if (session.Get(masks) is { } folder)
                return await PredictedMasks.SaveAsync(
                    session,
                    client,
                    session.Get(file)!,
                    table(session),
                    folder
                );
            if (session.Get(images) is { } path)
            {
                IReadOnlyList<int> wanted = session.Get(index) is { Length: > 0 } some ? some : [0];
                return await ImagesAsync(session, client, path, wanted);
            }
            var explanation = session.Get(explain) is { } method
                ? new ExplanationRequest
                {
                    Method = ParseMethod(method),
                    Class = session.Get(explainedClass),
                    Samples = session.Get(samples),
                    Baseline =
                        session.Get(baseline) == "zero"
                            ? ExplanationBaseline.Zero
                            : ExplanationBaseline.Mean,
                }
                : null;
            if (session.Get(file) is { } source)
                return await PredictFileAsync(
                    session,
                    client,
                    source,
                    table,
                    session.Get(output),
                    explanation
                );

            var instance = await RowFiles.AttachAsync(
                session,
                client,
                Instances.Row(session.Get(row))
            );
            return await PredictRowsAsync(session, client, [instance], explanation);
        });
    }

    public static ExplanationMethod ParseMethod(string method) =>
        method switch
        {
            "occlusion" => ExplanationMethod.Occlusion,
            "shapley" => ExplanationMethod.Shapley,
            _ => ExplanationMethod.ShapleySampling,
        };

    private static async Task<int> PredictFileAsync(
        CliSession session,
        ModelClient client,
        string source,
        Func<CliSession, TableOptions?> table,
        string? output,
        ExplanationRequest? explanation
    )
    {
        var piped = source == "-" ? await TextFiles.ReadBytesAsync(session, source) : null;
        var isJson = piped is null
            ? await TablePredictions.IsJsonAsync(source, session.Stopping)
            : TablePredictions.StartsLikeJson(piped);
        if (!isJson || output is not null)
        {
            var code = await TablePredictions.RunAsync(
                session,
                explanation is null ? client : client.WithExplainedTables(explanation),
                source,
                piped,
                table(session),
                output
            );
            if (explanation is not null && code == ExitCodes.Done)
                ExplanationText.NoteTable(session, explanation);
            return code;
        }

        var text = StrictText.Decode(
            piped ?? await TextFiles.ReadBytesAsync(session, source),
            TextFiles.NameOf(source),
            table(session)?.Encoding
        );
        var instances = Instances.Parse(text, source);
        return await PredictRowsAsync(session, client, instances, explanation);
    }

    private static async Task<int> PredictRowsAsync(
        CliSession session,
        ModelClient client,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        ExplanationRequest? explanation
    )
    {
        if (explanation is not null)
        {
            var explained = await client.ExplainAsync(instances, explanation, session.Stopping);
            session.Result(explained, () => ExplanationText.Show(session, explained));
            var isClassifier = explained.Predictions.Any(p => p.Probability is not null);
            if (explanation.Method is ExplanationMethod.Shapley && isClassifier && !session.Json)
                session.Line("Values are raw scores (log-odds for two classes).");
            if (!session.Json)
                ShowPredictionId(session, explained);
            if (explained.Features is { } features && !session.Json)
                session.Line($"{features}");
            return ExitCodes.Done;
        }
        var response = await client.PredictAsync(instances, session.Stopping);
        session.Result(response, () => Show(session, response));
        return ExitCodes.Done;
    }

    private static async Task<int> ImagesAsync(
        CliSession session,
        ModelClient client,
        string path,
        IReadOnlyList<int> wanted
    )
    {
        var file = await IdxFile.ReadAsync(path, session.Stopping);
        foreach (var index in wanted)
        {
            if (index < 0 || index >= file.Count)
                throw new InvalidInputException(
                    $"--index: expected 0 to {file.Count - 1}, got {index}. The file '{path}' contains {file.Count} images."
                );
        }
        var response = await client.PredictAsync(
            ImageBatch.Of([.. wanted.Select(i => file.Items(i, 1))]),
            session.Stopping
        );
        session.Result(
            new
            {
                response.Model,
                response.Version,
                Predictions = response.Predictions.Select(
                    (p, i) =>
                        new
                        {
                            index = wanted[i],
                            p.Label,
                            p.Probability,
                            probabilities = response
                                .Labels.Zip(p.Probabilities.ToArray())
                                .ToDictionary(c => c.First, c => c.Second),
                        }
                ),
            },
            () =>
            {
                session.Line($"{response.Model}@{response.Version}");
                session.Table(
                    ["image", "label", "probability"],
                    response.Predictions.Select(
                        IReadOnlyList<string> (p, i) =>
                            [$"{wanted[i]}", p.Label, $"{p.Probability:0.0000}"]
                    )
                );
            }
        );
        return ExitCodes.Done;
    }

    /// <summary>Returns a lone string output, such as a text's spans, which would be unreadable as escaped JSON.</summary>
    private static string? OnlyText(Prediction prediction) =>
        prediction.Outputs.Values.ToList() is [{ ValueKind: JsonValueKind.String } only]
            ? only.GetString()
            : null;

    private static void Show(CliSession session, PredictionResponse response)
    {
        session.Line($"{response.Model}@{response.Version}");
        session.Table(
            ["example", "prediction", "probability"],
            response.Predictions.Select(
                IReadOnlyList<string> (p, i) =>
                    [
                        $"{i}",
                        All(p)
                            ?? p.Label
                            ?? PredictedMasks.Describe(OnlyText(p))
                            ?? OnlyText(p)
                            ?? (
                                p.Value is { } value
                                    ? TextFormat.Number(value)
                                    : JsonSerializer.Serialize(p.Outputs, ResponseJson.Options)
                            ),
                        All(p) is null && p.Probability is { } probability
                            ? $"{probability:0.0000}"
                            : "",
                    ]
            )
        );
        ShowPredictionId(session, response);
        if (response.Features is { } features)
            session.Line($"{features}");
        for (var i = 0; i < response.Predictions.Count; i++)
            foreach (var note in response.Predictions[i].Notes)
                session.Line($"note: example {i}: {note}");
    }

    private static void ShowPredictionId(CliSession session, PredictionResponse response)
    {
        if (response.PredictionId is { } id)
            session.Line($"prediction ID for oml model feedback: {id}");
    }

    /// <summary>Lists the predictions of a model with several targets; null if it has one. Vectors, such as logits, appear only in JSON.</summary>
    private static string? All(Prediction prediction)
    {
        if (prediction.Label is null && prediction.Value is null)
            return null;
        var predictions = prediction
            .Outputs.Where(output =>
                output.Value.ValueKind is not JsonValueKind.Array
                && !ModelOutputs.SuggestsProbabilities(output.Key)
            )
            .ToList();
        return predictions.Count > 1
            ? string.Join(
                ", ",
                predictions.Select(answer =>
                    $"{answer.Key} {(answer.Value.ValueKind is JsonValueKind.String ? answer.Value.GetString() : answer.Value.GetRawText())}"
                )
            )
            : null;
    }
}
