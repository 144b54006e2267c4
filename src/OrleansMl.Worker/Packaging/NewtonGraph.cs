using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Worker.Packaging;

/// <summary>Writes the training graph of the strategy <c>newton</c>. Its "gradients" are the means of <see cref="NewtonLayout"/>, so any SDK sends them.</summary>
internal sealed class NewtonGraph
{
    /// <summary>Only a date's scaled time can exceed this.</summary>
    private const float MaxFeature = 4;
    private const float MaxResidual = Newton.ValueRange / MaxFeature;

    /// <summary>A confident error has almost no curvature, so its step would overshoot. Its curvature counts as this fraction of its residual.</summary>
    private const float MinCurvature = 0.35f;

    private readonly NewtonLayout _layout;
    private readonly GraphWriter _graph;
    private readonly string _scores;
    private readonly string _features;
    private readonly string _rows;

    private NewtonGraph(NewtonLayout layout, OnnxModel model, string scores)
    {
        _layout = layout;
        _graph = new GraphWriter(model.Graph);
        _scores = scores;
        var layer = model.Graph.Node.Single(node => node.Input.Contains(layout.Weights));
        _features = Clip(layer.Input[0], -MaxFeature, MaxFeature);
        _rows = _graph.Cast(
            Apply("Gather", Apply("Shape", scores), _graph.Integers(0)),
            DataType.Float
        );
    }

    public static OnnxModel Build(LossGraph forward, NewtonLayout layout)
    {
        var model = forward.LossOnly();
        var writer = new NewtonGraph(layout, model, forward.Scores[0]);
        var (residuals, curvatures) = writer.WriteResiduals();
        if (forward.Weights is { } weights)
        {
            residuals = writer.Apply("Mul", residuals, weights);
            curvatures = writer.Apply("Mul", curvatures, weights);
        }

        var means =
            layout.Variant is NewtonVariant.Plain
                ? writer.WriteStatistics(residuals, curvatures)
                : writer.WriteGradient(residuals);
        foreach (var tensor in layout.Tensors)
        {
            var name = GraphGradients.GradientOf(tensor.Name);
            var shape = writer._graph.Integers([.. tensor.Shape]);
            writer._graph.Node("Reshape", [means[tensor.Name], shape], output: name);
            model.Graph.Output.Add(GraphValues.Fixed(name, tensor.Shape));
        }

        model.Graph.KeepOnly([.. model.Graph.Output.Select(output => output.Name)]);
        return model;
    }

    /// <summary>Returns the loss's first and second derivatives by the scores, rows × outputs.</summary>
    private (string Residuals, string Curvatures) WriteResiduals()
    {
        var head = _layout.Head;
        var scores = Apply("Reshape", _scores, _graph.Integers(-1, _layout.Outputs));
        var target = Apply("Reshape", LossExporter.TargetOf(head).Tensor, _graph.Integers(-1, 1));
        if (head.Type is FeatureType.Number)
        {
            if (head.TargetOffset is { } offset)
                target = _graph.Cast(Apply("Sub", target, _graph.Double(offset)), DataType.Float);
            var scaled = Apply("Div", Apply("Sub", target, head.TargetShift), head.TargetScale);
            if (head.ScaledRange is [var min, var max])
                scaled = Clip(scaled, min, max);
            var errors = Apply("Sub", scores, scaled);
            var ones = Apply("Add", Apply("Mul", scores, 0), 1);
            return (Clip(errors, -MaxResidual, MaxResidual), ones);
        }

        var isBinary = head.Type is FeatureType.Binary;
        var classes = isBinary
            ? _graph.Integers(1)
            : Integers(Enumerable.Range(0, _layout.Outputs));
        var truth = _graph.Cast(Apply("Equal", target, classes), DataType.Float);
        var probabilities = Apply(isBinary ? "Sigmoid" : "Softmax", scores);
        var residuals = Apply("Sub", probabilities, truth);
        var variances = Apply("Sub", probabilities, Apply("Mul", probabilities, probabilities));
        var floors = Apply("Mul", Apply("Abs", residuals), MinCurvature);
        return (residuals, Apply("Mul", Apply("Max", variances, floors), _layout.Twins));
    }

    private Dictionary<string, string> WriteStatistics(string residuals, string curvatures)
    {
        var r = Apply("Div", residuals, _rows);
        var h = Apply("Div", curvatures, _rows);
        var means = new Dictionary<string, string>
        {
            [_layout.Weights] = SumProducts(r, _features),
            [_layout.Biases] = Sum(r, axis: 0),
            [NewtonLayout.Total] = Sum(h, axis: 0),
            [NewtonLayout.Sums] = SumProducts(h, _features),
            [NewtonLayout.Squares] = SumProducts(h, WriteSquares()),
        };
        if (_layout.Paired.Count == 0)
            return means;

        var ranks = Combine(_layout.Paired, block => block.RankWeights().Select(w => (float)w));
        var products = Apply(
            "Mul",
            Apply("Unsqueeze", ranks, _graph.Integers(1)),
            Apply("Unsqueeze", ranks, _graph.Integers(2))
        );
        means[NewtonLayout.Pairs] = SumProducts(h, Apply("Flatten", products));
        return means;
    }

    /// <summary>The features of a bag occur together, so their squares are scaled up to allow for the products that are not sent.</summary>
    private string WriteSquares()
    {
        var squares = Apply("Mul", _features, _features);
        if (!_layout.Blocks.Any(block => block.IsBag))
            return squares;

        var inBag = MaskOf(block => block.IsBag);
        var isPresent = _graph.Cast(Apply("Greater", squares, 0), DataType.Float);
        var count = Sum(Apply("Mul", isPresent, inBag), axis: 1);
        var excess = Apply("Sub", Apply("Sqrt", count), 1);
        return Apply("Mul", squares, Apply("Add", Apply("Mul", excess, inBag), 1));
    }

    private Dictionary<string, string> WriteGradient(string residuals)
    {
        var standard = new StandardizedFeatures(_layout);
        var centered = Apply("Sub", _features, Row(standard.Means));
        var features = Apply("Mul", centered, Row(standard.Scales));

        // The sum over √rows has a similar length on devices with few and with many examples.
        var r = Apply("Div", residuals, Apply("Sqrt", Apply("Mul", _rows, _layout.Twins)));
        var counted = Clip(_rows, 1, StandardizedFeatures.MaxBiasRows);
        var bias = Apply("Mul", Sum(r, axis: 0), Apply("Sqrt", Apply("Div", counted, _rows)));
        Dictionary<string, string> means = [];
        if (_layout.Numbers.Count > 0)
        {
            var values = Apply(
                "Add",
                Combine(_layout.Numbers, block => block.Ramps!.Widths()),
                Row([.. _layout.Numbers.Select(block => block.Ramps!.Knots[0])])
            );
            var trends = Apply("Mul", values, StandardizedFeatures.TrendScale);
            var numbers = _graph.JoinColumns([
                Apply("Mul", features, MaskOf(block => block.IsNumber)),
                trends,
            ]);
            var squares = Sum(Apply("Mul", numbers, numbers), axis: 1);
            r = Apply("Div", r, Apply("Max", Apply("Div", squares, standard.MaxNumberSquares), 1));
            means[NewtonLayout.Trends] = SumProducts(r, trends);
        }

        means[_layout.Weights] = SumProducts(r, features);
        return ClipSeparately(bias, means, standard.ClipNorm);
    }

    /// <summary>
    /// Clips the bias's gradient by itself, and the others to the length that it leaves. Clipped together, they would shift the mean prediction
    /// away from a rare class or a long tail.
    /// </summary>
    private Dictionary<string, string> ClipSeparately(
        string bias,
        Dictionary<string, string> others,
        float clipNorm
    )
    {
        var scaled = Apply("Mul", bias, StandardizedFeatures.BiasScale);
        var excess = Apply("Div", LengthOf([scaled]), StandardizedFeatures.MaxBiasLength);
        var clipped = Apply("Div", scaled, Apply("Max", excess, 1));

        Dictionary<string, string> own = new() { [_layout.Biases] = clipped };
        if (StandardizedFeatures.TailOf(_layout.Head) is > 0 and var tail)
        {
            var cut = Apply(
                "Div",
                Apply("Sub", scaled, clipped),
                tail * StandardizedFeatures.BiasScale
            );
            own[NewtonLayout.Tail] = Apply(
                "Mul",
                Clip(cut, -1, 1),
                StandardizedFeatures.MaxTailLength
            );
        }

        var remainder = Apply("Sqrt", Apply("Sub", _graph.Floats([], 1), SquaresOf(own.Values)));
        var divisor = Apply("Max", Apply("Div", LengthOf(others.Values), remainder), clipNorm);
        foreach (var (name, gradient) in others)
            own[name] = Apply("Div", gradient, divisor);
        return own;
    }

    private string LengthOf(IEnumerable<string> tensors) => Apply("Sqrt", SquaresOf(tensors));

    private string SquaresOf(IEnumerable<string> tensors) =>
        tensors
            .Select(x => Apply("ReduceSum", Apply("Mul", x, x)))
            .Aggregate((sum, next) => Apply("Add", sum, next));

    /// <summary>Returns a weighted sum of each block's features, rows × blocks.</summary>
    private string Combine(
        IReadOnlyList<FeatureBlock> blocks,
        Func<FeatureBlock, IEnumerable<float>> weightsOf
    )
    {
        List<int> columns = [.. blocks.SelectMany(b => Enumerable.Range(b.First, b.Count))];
        var matrix = new float[columns.Count * blocks.Count];
        var row = 0;
        foreach (var (column, block) in blocks.Index())
        foreach (var weight in weightsOf(block))
            matrix[(row++ * blocks.Count) + column] = weight;

        var chosen = _graph.Node("Gather", [_features, Integers(columns)], [Integer("axis", 1)]);
        return Apply("MatMul", chosen, _graph.Floats([columns.Count, blocks.Count], matrix));
    }

    private string MaskOf(Func<FeatureBlock, bool> isChosen) =>
        Row([.. _layout.Blocks.SelectMany(b => Enumerable.Repeat(isChosen(b) ? 1f : 0, b.Count))]);

    private string Row(IReadOnlyList<float> values) => _graph.Floats([values.Count], [.. values]);

    private string Integers(IEnumerable<int> values) =>
        _graph.Integers([.. values.Select(value => (long)value)]);

    /// <summary>Returns the sums over the rows of each column of one matrix times each of another.</summary>
    private string SumProducts(string one, string other) =>
        Apply("MatMul", Apply("Transpose", one), other);

    private string Sum(string x, long axis) => Apply("ReduceSum", x, _graph.Integers(axis));

    private string Clip(string x, float min, float max) =>
        Apply("Clip", x, _graph.Floats([], min), _graph.Floats([], max));

    private string Apply(string operation, string x, float scalar) =>
        Apply(operation, x, _graph.Floats([], scalar));

    private string Apply(string operation, params string[] inputs) =>
        _graph.Node(operation, inputs);
}
