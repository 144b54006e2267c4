using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Export.Trees;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>Writes a forecast's graph: it runs the trees, combines the methods and adds the interval, in double precision.</summary>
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
            WriteTask = Write,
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
            foreach (var method in ForecastMethods.Local)
                forecasts[row] +=
                    WeightOf(method) * values[HistoryFeatures.PositionOf(method, _plan)];
            foreach (var (method, fitted) in trees)
                forecasts[row] += WeightOf(method.Method) * method.Predict(fitted, values, row);
            forecasts[row] = Math.Max(combinations[0].Floor, forecasts[row]);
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

    private double WeightOf(ForecastMethod method) => combinations[0].Weights[(int)method];

    private void Write(GraphWriter graph)
    {
        var history = _plan.HistoryInput();
        var terms = ForecastMethods
            .All.Where(method => combinations.Any(each => each.Weights[(int)method] > 0))
            .Select(method =>
                graph.Node(
                    "Mul",
                    [ForecastOf(method), ByFold(each => graph.Double(each.Weights[(int)method]))]
                )
            );
        var forecast = AtLeastFloor(
            terms.Aggregate((sum, term) => graph.Node("Add", [sum, term])),
            _head.Name
        );

        var (lower, upper, note) = ForecastPlan.OutputsAfter(_head.Name);
        AtLeastFloor(ByFold(each => EndOf(each.Lower)), lower);
        AtLeastFloor(ByFold(each => EndOf(each.Upper)), upper);
        graph.Node(
            "Gather",
            [graph.Texts(HistoryFeatures.Notes), IndexAt(HistoryFeatures.Note)],
            output: note
        );

        string Columns(int first, int count) =>
            graph.Node(
                "Slice",
                [history, graph.Integers(first), graph.Integers(first + count), graph.Integers(1)]
            );

        string Flat(string column) => graph.Node("Reshape", [column, graph.Integers(-1)]);

        string At(int position) => Flat(Columns(position, 1));

        string IndexAt(int position) => graph.Cast(At(position), DataType.Int64);

        string ByFold(Func<Combination, string> write) =>
            combinations is [var first, var second]
                ? graph.Node(
                    "Where",
                    [
                        graph.Cast(At(HistoryFeatures.Fold), DataType.Bool),
                        write(second),
                        write(first),
                    ]
                )
                : write(combinations[0]);

        string AtLeastFloor(string values, string output) =>
            graph.Node("Max", [values, graph.Double(combinations[0].Floor)], output: output);

        string EndOf(double[] distances)
        {
            var distance = graph.Node(
                "Gather",
                [graph.Doubles([distances.Length], distances), IndexAt(HistoryFeatures.Step)]
            );
            return graph.Node(
                "Add",
                [forecast, graph.Node("Mul", [distance, At(HistoryFeatures.Spread)])]
            );
        }

        string ForecastOf(ForecastMethod method)
        {
            var position = HistoryFeatures.PositionOf(method, _plan);
            if (trees.FirstOrDefault(each => each.Key.Method == method).Value is not { } fitted)
                return At(position);

            var features = Columns(position + 2, SeriesWindow.CountFeatures(_plan));
            if (model.Inputs.Count > 0)
                features = graph.Node(
                    "Concat",
                    [new InputExporter(graph).WriteForTrees(model.Inputs), features],
                    [Integer("axis", 1)]
                );

            var score = graph.Cast(
                Flat(new TreesExporter(graph).Write(fitted.Trained.Trees[_head.Name], 1, features)),
                DataType.Double
            );
            return graph.Node("Add", [At(position), graph.Node("Mul", [At(position + 1), score])]);
        }
    }
}
