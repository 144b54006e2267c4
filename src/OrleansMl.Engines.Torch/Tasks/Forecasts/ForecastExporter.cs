using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;
using OrleansMl.Core.Training.Tasks.Forecasts.Methods;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Export;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>Exports a forecast, with a golden sample that checks its graph.</summary>
/// <param name="combinations">The served model's combination, or for a backtest's model the one that scores each fold.</param>
internal sealed class ForecastExporter(
    ModelPlan model,
    IReadOnlyList<Combination> combinations,
    IReadOnlyDictionary<ForecastTrees, FittedTrees> trees
)
{
    private readonly HeadPlan _head = model.Heads[0];
    private readonly ForecastPlan _plan = (ForecastPlan)model.Heads[0].Task!;

    public TrainedModelParameters ToParameters() =>
        new(model, [])
        {
            Trees = trees.ToDictionary(
                each => ForecastMethods.KeyOf(each.Key.Method),
                each => each.Value.Trained.Trees[_head.Name]
            ),
            WriteTask = graph =>
                new ForecastGraph(
                    graph,
                    model,
                    combinations,
                    trees.ToDictionary(each => each.Key.Method, each => each.Value)
                ).Write(),
        };

    public byte[] ToOnnx()
    {
        using var stream = new MemoryStream();
        OnnxExporter.Write([ToParameters()], stream);
        return stream.ToArray();
    }

    /// <summary>Forecasts the next steps of the first series, with the covariates of the golden rows.</summary>
    public GoldenSample ToGolden(ForecastRows rows)
    {
        var series = rows.Table.Series.Values.First();
        var covariates = rows.Covariates?.RawInputs ?? [];
        var count = covariates is [var first, ..] ? (int)first.Shape[0] : TableLoader.RawRows;
        long[] times =
        [
            .. Enumerable
                .Range(0, count)
                .Select(row => _plan.Grid!.TimeOf(series.Last + 1 + (row % _plan.Horizon))),
        ];
        var features = new HistoryFeatures(_plan, rows.Table);
        var history = features.ToTensor([
            .. times.Select(time => features.Locate(series.Key, time)),
        ]);

        var width = HistoryFeatures.WidthOf(_plan);
        var forecasts = new double[count];
        for (var row = 0; row < count; row++)
        {
            var values = MemoryMarshal
                .Cast<byte, double>(history.Data.Span)
                .Slice(row * width, width);
            forecasts[row] = Predict(
                values,
                rows.Covariates is { } known ? ForecastTrees.FeaturesOf(known.RawSplit, row) : []
            );
        }

        // The graph does not read the keys, which may identify a person.
        var keys = _plan.Keys.Select(
            (key, i) =>
                new InferenceTensor
                {
                    Name = key.Name,
                    Datatype = key.Datatype,
                    Shape = [count, 1],
                    Data =
                        key.Datatype is TensorDatatypes.Bytes
                            ? TensorValues.OfTexts(Enumerable.Repeat("series", count))
                            : BytesOf(
                                i == 0 && _plan.Grid!.Notation is null ? times : new long[count]
                            ),
                }
        );
        return new GoldenSample(
            [.. keys, .. covariates, history],
            [
                new InferenceTensor
                {
                    Name = _head.Name,
                    Datatype = "FP64",
                    Shape = [count],
                    Data = BytesOf(forecasts),
                },
            ]
        );
    }

    private static byte[] BytesOf<T>(T[] values)
        where T : struct => MemoryMarshal.AsBytes(values.AsSpan()).ToArray();

    private double Predict(ReadOnlySpan<double> history, ReadOnlySpan<float> known)
    {
        var weights = combinations[0]
            .For(history[HistoryFeatures.IntermittencyOf(_plan)] > 0)
            .Weights;
        var (effect, adjustment) = KnownEffects.Evaluate(
            _plan,
            history[HistoryFeatures.EffectsOf(_plan)..],
            known
        );

        var sum = 0.0;
        foreach (var method in _plan.Methods.Intersect(ForecastMethods.Local))
            sum += weights[(int)method] * history[HistoryFeatures.PositionOf(method, _plan)];
        foreach (var (method, fitted) in trees)
            sum += weights[(int)method.Method] * method.Predict(fitted, history, known, effect);
        return Math.Max(history[HistoryFeatures.FloorOf(_plan)], adjustment.Apply(sum));
    }
}
