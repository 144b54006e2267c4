using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using static System.FormattableString;

namespace OrleansMl.Engines.Torch.Tests.Increments;

/// <summary>A growing table of observations, and its model.</summary>
/// <param name="kind">The keys that choose the model.</param>
/// <param name="output">Further keys of the output, after a comma.</param>
/// <param name="isSplitByTime">Whether the newest rows are held out, instead of random ones.</param>
internal sealed class UpdatedTable(string kind, string output = "", bool isSplitByTime = false)
    : IDisposable
{
    public const string Trees = "model_type: trees";
    public const string Linear = "";

    private readonly ImportedModel _model = new(
        new SplitPolicy { Time = isSplitByTime ? "t" : null }
    );
    private string _config = "";

    public static double Rmse(TrainedModel model, IReadOnlyList<Observation> rows) =>
        Math.Sqrt(
            Predict(model, rows).Average(each => Math.Pow(each.Value.Number!.Value - each.Row.Y, 2))
        );

    public static double LogLoss(TrainedModel model, IReadOnlyList<Observation> rows) =>
        Predict(model, rows).Average(each => -Math.Log(each.Value.Probabilities![each.Row.Label!]));

    public static double PinballLoss(
        TrainedModel model,
        IReadOnlyList<Observation> rows,
        double level
    ) =>
        Predict(model, rows)
            .Select(each => each.Row.Y - each.Value.Number!.Value)
            .Average(error => Math.Max(level * error, (level - 1) * error));

    /// <summary>Returns the recall of each class.</summary>
    public static Dictionary<string, double> Recalls(
        TrainedModel model,
        IReadOnlyList<Observation> rows
    ) =>
        Predict(model, rows)
            .GroupBy(each => each.Row.Label!, each => each.Value.Label)
            .ToDictionary(own => own.Key, own => own.Average(label => label == own.Key ? 1.0 : 0));

    /// <summary>Imports the first rows, and trains on them.</summary>
    public async Task<TrainedModel> StartAsync(IReadOnlyList<Observation> rows, string keys = "")
    {
        _config = $$"""
            input_features: { except: [t{{(rows[0].Weight is null ? "" : ", w")}}] }
            output_features: [{ name: y, type: {{(
                rows[0].Label is null ? "number" : "category"
            )}}{{output}} }]
            {{kind}}
            """;
        await AppendAsync(rows);
        return Retrain(keys);
    }

    public TrainedModel Retrain(string keys = "") => _model.Train($"{_config}\n{keys}");

    /// <summary>Appends each batch and learns it, and returns the last version.</summary>
    public async Task<TrainedModel> UpdateAsync(
        params IEnumerable<IReadOnlyList<Observation>> batches
    )
    {
        TrainedModel? latest = null;
        foreach (var batch in batches)
        {
            await AppendAsync(batch);
            latest = _model.Update(_config);
        }
        return latest!;
    }

    public void Dispose() => _model.Dispose();

    private static IEnumerable<(Observation Row, PredictedValue Value)> Predict(
        TrainedModel model,
        IReadOnlyList<Observation> rows
    ) =>
        rows.Zip(
            model.Predict(
                new MemoryDataset(rows.Count)
                    .Number("a", row => rows[row].A)
                    .Number("b", row => rows[row].B)
                    .Text("c", row => rows[row].Category)
            )
        );

    private Task AppendAsync(IReadOnlyList<Observation> rows) =>
        _model.AppendAsync([
            Line(
                "t,a,b",
                "y",
                rows[0].Category is null ? null : "c",
                rows[0].Weight is null ? null : "w"
            ),
            .. rows.Select(row =>
                Line(
                    Invariant($"{row.Time},{row.A},{row.B}"),
                    row.Label ?? Invariant($"{row.Y}"),
                    row.Category,
                    row.Weight is { } weight ? Invariant($"{weight:F3}") : null
                )
            ),
        ]);

    private static string Line(params string?[] cells) => string.Join(',', cells.OfType<string>());
}
