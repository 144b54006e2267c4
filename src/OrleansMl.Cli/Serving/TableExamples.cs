using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using OrleansMl.Cli.Datasets;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Cli.Serving;

/// <summary>The rows of a file or dataset, which the gateway converts to the model's inputs and scores.</summary>
/// <param name="name">The table's name in the report.</param>
/// <param name="place">What the gateway's row numbers count: <c>line</c> or <c>row</c>.</param>
/// <param name="target">The column with the true values; null: the one that the output was trained on.</param>
/// <param name="predict">Starts the stream of predictions.</param>
internal sealed class TableExamples(
    string name,
    string place,
    string? target,
    Func<ModelClient, CancellationToken, Task<FileAnswers>> predict
) : IEvaluationSource
{
    public long Unanswered { get; private set; }

    public string? FirstReason { get; private set; }

    public FeatureJoinSummary? Features { get; private set; }

    public IReadOnlyList<ImputedColumn> Imputed { get; private set; } = [];

    public UnseenCategoryCounter Unseen { get; } = new();

    public IReadOnlyList<string> Reading { get; private set; } = [];

    /// <summary>Returns the rows of a local file.</summary>
    public static TableExamples OfFile(string path, TableOptions? options, string? target) =>
        new(new DirectoryInfo(path).Name, "line", target, (model, cancellationToken) =>
            model.PredictPathAsync(path, options, asLines: true, cancellationToken)
        );

    /// <summary>Returns the rows of one split of a dataset on the cluster.</summary>
    public static TableExamples OfDataset(DatasetReference dataset, string split, string? target) =>
        new(
            $"{dataset.Name}{(dataset.Version is { } version ? $"@{version}" : "")}, split {split}",
            "row",
            target,
            (model, cancellationToken) =>
                model.PredictDatasetAsync(dataset.Name, dataset.Version, split, cancellationToken)
        );

    public async IAsyncEnumerable<ScoredExample> PredictAsync(
        ModelClient model,
        ModelSignature signature,
        ScoredOutput output,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var predictions = await predict(
            (target is null ? model : model.WithTarget(target)).WithUnmonitoredTables(),
            cancellationToken
        );
        Reading = predictions.Reading;
        Features = predictions.Features;
        using var reader = new StreamReader(predictions.Content, Encoding.UTF8);
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            var row = JsonSerializer.Deserialize<JsonElement>(line);
            var groundTruth = ReadGroundTruth(row, output);
            if (row.TryGetProperty("imputed", out var imputed))
                Imputed = Imputations.Add(
                    Imputed,
                    imputed
                        .EnumerateObject()
                        .Select(cell => new CellNote(0, cell.Name, cell.Value.GetString()!))
                );
            if (row.TryGetProperty("prediction", out var prediction))
            {
                var predicted = prediction.Deserialize<Prediction>(ResponseJson.Options)!;
                foreach (var note in predicted.Notes)
                    Unseen.Add(note);
                yield return output.Score(groundTruth, predicted) with
                {
                    Values = row.GetProperty("values"),
                };
                continue;
            }
            Unanswered++;
            FirstReason ??=
                $"{place} {row.GetProperty("line")}: {row.GetProperty("error").GetString()}";
        }
    }

    public override string ToString() => name;

    // The gateway has already parsed the output's own target column; any other column arrives as written.
    private JsonElement ReadGroundTruth(JsonElement row, ScoredOutput output)
    {
        var isRead = row.GetProperty("truth")
            .TryGetProperty(output.Output.Name, out var groundTruth);
        if (isRead && (target is null || target == output.Column))
            return groundTruth;
        if (row.GetProperty("values").TryGetProperty(target ?? output.Column, out var value))
            return value;
        if (isRead && target == output.Output.Name)
            return groundTruth;
        throw new InvalidInputException(
            $"The ground-truth column '{target ?? output.Column}' was not found in '{name}'. Specify the correct column with --target."
        );
    }
}
