using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;
using OrleansMl.Core.Training.Tasks.Forecasts.Methods;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Export.Trees;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>
/// Writes a forecast's graph, in double precision. It runs the trees, combines the methods, restores the effect of the known columns and
/// adds the interval.
/// </summary>
/// <param name="combinations">The served model's combination, or for a backtest's model the one that scores each fold.</param>
internal sealed class ForecastGraph(
    GraphWriter graph,
    ModelPlan model,
    IReadOnlyList<Combination> combinations,
    IReadOnlyDictionary<ForecastMethod, FittedTrees> trees
)
{
    private readonly string _output = model.Heads[0].Name;
    private readonly ForecastPlan _plan = (ForecastPlan)model.Heads[0].Task!;

    private string Covariates => field ??= new InputExporter(graph).WriteForTrees(model.Inputs);

    public void Write()
    {
        var effect = _plan.Regressors is { } terms ? WriteEffect(terms) : null;
        var sum = _plan
            .Methods.Where(method => combinations.Any(each => each.Uses(method)))
            .Select(method =>
                Multiply(
                    ForecastOf(method, effect),
                    ByBlend(each => graph.Double(each.Weights[(int)method]))
                )
            )
            .Aggregate(Add);
        var spread = At(HistoryFeatures.Spread);
        Func<string, string> restoreEffect = value => value;
        if (effect is not null)
        {
            var block = HistoryFeatures.EffectsOf(_plan);
            var factor = graph.Node("Exp", [Multiply(Flat(effect), At(block + KnownEffects.Rate))]);
            var shift = Multiply(At(block + KnownEffects.Offset), Add(factor, graph.Double(-1)));
            restoreEffect = value => Add(Multiply(factor, value), shift);
            spread = Multiply(factor, spread);
        }

        var floor = At(HistoryFeatures.FloorOf(_plan));
        var forecast = graph.Node("Max", [restoreEffect(sum), floor], output: _output);
        var (lower, upper, note) = ForecastPlan.OutputsAfter(_output);
        var ends = (Lower: EndOf(each => each.Lower), Upper: EndOf(each => each.Upper));
        if (_plan.HasEmpiricalIntervals)
            ends = PreferEmpirical(ends, forecast, restoreEffect);
        graph.Node("Max", [ends.Lower, floor], output: lower);
        graph.Node("Max", [ends.Upper, floor], output: upper);
        graph.Node(
            "Gather",
            [graph.Texts(HistoryFeatures.Notes), IndexAt(HistoryFeatures.Note)],
            output: note
        );

        string EndOf(Func<Blend, double[]> distancesOf) =>
            Add(forecast, Multiply(ByBlend(each => ByStep(distancesOf(each))), spread));
    }

    /// <summary>Replaces the ends that the errors give in the rows that have an empirical interval, as the backtest does.</summary>
    private (string Lower, string Upper) PreferEmpirical(
        (string Lower, string Upper) ofErrors,
        string forecast,
        Func<string, string> restoreEffect
    )
    {
        var positions = HistoryFeatures.IntervalOf(_plan);
        var quantile = At(positions.Upper);
        var widened = graph.Node("Max", [quantile, restoreEffect(quantile)]);
        var surges = graph.Node(
            "Greater",
            [forecast, graph.Node("Max", [widened, At(positions.Surge)])]
        );
        var upper = graph.Node("Where", [surges, ofErrors.Upper, widened]);
        return (
            Choose(positions.IsSet, At(positions.Lower), ofErrors.Lower),
            Choose(positions.IsSet, upper, ofErrors.Upper)
        );
    }

    /// <summary>Writes <see cref="KnownEffects.Evaluate"/>, as one column.</summary>
    private string WriteEffect(IReadOnlyList<Regressor> terms)
    {
        var block = HistoryFeatures.EffectsOf(_plan);
        var sum = terms.Select(WriteTerm).Aggregate(Add);
        var raised = graph.Node("Max", [sum, Columns(block + KnownEffects.Lowest, 1)]);
        return graph.Node("Min", [raised, Columns(block + KnownEffects.Highest, 1)]);

        string WriteTerm(Regressor term, int number)
        {
            var cell = Slice(Covariates, _plan.Known![term.Column].Feature, 1);
            var value = term.IsIndicator
                ? graph.Cast(graph.Node("Equal", [cell, graph.Double(term.Knot)]), DataType.Double)
                : graph.Node("Max", [cell, graph.Double(term.Knot)]);
            var coefficient = block + KnownEffects.FirstCoefficient + number;
            var deviation = graph.Node("Sub", [value, Columns(coefficient + terms.Count, 1)]);
            return graph.Node(
                "Where",
                [
                    graph.Node("IsNaN", [cell]),
                    graph.Double(0),
                    Multiply(Columns(coefficient, 1), deviation),
                ]
            );
        }
    }

    private string ForecastOf(ForecastMethod method, string? effect)
    {
        var position = HistoryFeatures.PositionOf(method, _plan);
        if (!trees.TryGetValue(method, out var fitted))
            return At(position);

        var features = Columns(position + 2, SeriesWindow.CountFeatures(_plan));
        if (model.Inputs.Count > 0)
            features = Concat(Covariates, features);

        // The trees were trained on single precision.
        if (effect is not null)
            features = Concat(
                features,
                graph.Cast(graph.Cast(effect, DataType.Float), DataType.Double)
            );

        var score = Flat(
            new TreesExporter(graph).Write(fitted.Trained.Trees[_output], 1, features)
        );
        return Add(At(position), Multiply(At(position + 1), graph.Cast(score, DataType.Double)));
    }

    private string ByBlend(Func<Blend, string> write)
    {
        return combinations is [var first, var second]
            ? Choose(HistoryFeatures.Fold, ByKind(second), ByKind(first))
            : ByKind(combinations[0]);

        string ByKind(Combination combination) =>
            Choose(
                HistoryFeatures.IntermittencyOf(_plan),
                write(combination.Intermittent),
                write(combination.Regular)
            );
    }

    private string ByStep(double[] values) =>
        graph.Node(
            "Gather",
            [graph.Doubles([values.Length], values), IndexAt(HistoryFeatures.Step)]
        );

    private string Choose(int flag, string ifSet, string otherwise) =>
        graph.Node("Where", [graph.Cast(At(flag), DataType.Bool), ifSet, otherwise]);

    private string Add(string one, string other) => graph.Node("Add", [one, other]);

    private string Multiply(string one, string other) => graph.Node("Mul", [one, other]);

    private string Concat(string left, string right) =>
        graph.Node("Concat", [left, right], [Integer("axis", 1)]);

    private string Slice(string rows, int first, int count) =>
        graph.Node(
            "Slice",
            [rows, graph.Integers(first), graph.Integers(first + count), graph.Integers(1)]
        );

    private string Columns(int first, int count) => Slice(_plan.HistoryInput(), first, count);

    private string Flat(string column) => graph.Node("Reshape", [column, graph.Integers(-1)]);

    private string At(int position) => Flat(Columns(position, 1));

    private string IndexAt(int position) => graph.Cast(At(position), DataType.Int64);
}
