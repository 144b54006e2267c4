using OrleansMl.Core.Graphs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks.Rerankers;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Plans the fine-tuning of an imported ONNX graph.</summary>
internal static class GraphPlanner
{
    /// <summary>The nodes that decode an ordinal output need <c>CumSum</c> and <c>GreaterOrEqual</c>.</summary>
    private const int OrdinalOpset = 12;

    /// <summary>Returns the model, the same with only the heads that the start version has, and notes; null when errors were reported.</summary>
    public static (ModelPlan Model, ModelPlan Reused, IReadOnlyList<string> Notes)? Plan(
        TrainingConfig config,
        PlannedColumns columns,
        ModelStart start
    )
    {
        var reading = columns.Reading;
        CheckSettings(config, start, reading);
        if (reading.Failed)
            return null;

        List<string> notes = [];
        var inputPlanner = new GraphInputPlanner(
            RerankingPlanner.WithoutPassage(config),
            columns,
            start.Graph!,
            notes
        );
        if (inputPlanner.Plan() is not { } inputs)
            return null;

        if (config.HasObjective)
        {
            var request = new ObjectiveRequest(
                config.Outputs[0],
                start,
                columns,
                [.. inputPlanner.Features],
                [.. inputs],
                notes
            );
            return ObjectivePlanner.Plan(config, request) is { } head && !reading.Failed
                ? Connect(config, start, (request.Features, request.Inputs), [head], reading, notes)
                : null;
        }

        var headPlanner = new GraphHeadPlanner(
            config,
            columns,
            start,
            new GraphReadouts(start.Graph!, inputs, reading),
            notes
        );
        List<PlannedHead> heads =
        [
            .. config.Outputs.SelectMany(
                (output, i) => headPlanner.Plan(output, $"output_features[{i}]")
            ),
        ];
        return reading.Failed
            ? null
            : Connect(config, start, (inputPlanner.Features, inputs), heads, reading, notes);
    }

    /// <summary>Completes <see cref="Plan"/> for inputs and heads that are already known.</summary>
    public static (ModelPlan Model, ModelPlan Reused, IReadOnlyList<string> Notes)? Connect(
        TrainingConfig config,
        ModelStart start,
        (IReadOnlyList<InputPlan> Features, IReadOnlyList<GraphInput> Inputs) bound,
        List<PlannedHead> heads,
        PlanReading reading,
        List<string> notes
    )
    {
        var source = start.Graph!.Source;
        var inputs = bound.Inputs;
        if (!CheckConnections(config, start, inputs, heads, reading))
            return null;

        var graph = new GraphPlan(inputs, [.. heads.Select(head => head.Source)], [], [])
        {
            IsRowByRow = source.Model.Graph.Input.Any(input =>
                input.Shape() is [1, ..] && inputs.Any(each => each.Fills(input.Name))
            ),
            Cut = config.StartFrom!.Cut ?? start.Plan.Graph?.Cut,
            Objective = heads[0].Head.Objective,
            Served = heads[0].Served,
        };
        var weights = new GraphWeightPlanner(
            config,
            source,
            [.. graph.Readouts().Select(readout => readout.Tensor)],
            heads,
            reading
        );
        if (heads.TrueForAll(head => head.Head.Layers.Count == 0))
            CheckOwnHeads(config, start, weights, reading, notes);

        var model = new ModelPlan(
            bound.Features,
            [],
            graph.Readouts().Sum(readout => readout.Width),
            [.. heads.Select(head => head.Head)]
        )
        {
            Graph = WithWeights(graph, weights, config, reading, notes),
        };
        model = model with { Graph = GraphOutputs.Plan(model, start, reading, notes) };
        notes.InsertRange(0, Describe(model, start, weights.Total));
        if (ParameterCount.Of(model) is var trained && trained > reading.Network.MaxParameters)
            reading.ReportKey(
                "start_from",
                $"{trained:N0} parameters of {start.Version} would be trained, but at most {reading.Network.MaxParameters:N0} can be. Use 'lora', or freeze parts with rates."
            );

        return reading.Failed
            ? null
            : (
                model,
                model with
                {
                    Heads = [.. heads.Select(head => head.Then).OfType<HeadPlan>()],
                },
                notes
            );
    }

    private static void CheckSettings(TrainingConfig config, ModelStart start, PlanReading reading)
    {
        var source = start.Graph!.Source;
        if (source.FindSizeObstacle() is { } size)
            reading.ReportKey("start_from", $"{start.Version} cannot be trained, because {size}.");
        else if (
            config.StartFrom!.Cut is null
            && source.FindObstacle() is { } obstacle
            && (source.FloatOutputs.Count == 0 || start.Plan.Graph is null)
        )
            reading.ReportKey(
                "start_from",
                $"{start.Version} cannot be trained, because {obstacle}."
            );
        else if (source.FloatOutputs.Count == 0)
            reading.ReportKey(
                "start_from",
                $"{start.Version} cannot be trained, because it has no floating-point output."
            );

        RerankingPlanner.Check(config, start, reading);
        if (config.HasKey("combiner"))
            reading.ReportKey(
                "combiner",
                $"the layers of {start.Version} are those of its ONNX graph; remove this setting."
            );
        if (config is { Lora: not null, Trainer.Optimizer.Keep: true })
            reading.ReportKey(
                "trainer.optimizer.keep",
                "adapters are merged after each run, so their optimizer state cannot be reused; remove this setting or 'lora'."
            );

        foreach (var (i, output) in config.Outputs.Index())
        {
            if (output.Type is FeatureType.Representation)
                reading.ReportKey(
                    $"output_features[{i}].type",
                    "an imported graph needs labels; self-supervised training is available only for configured networks."
                );
            if (output.Type is FeatureType.Vector && config is not { Online: null, Privacy: null })
                reading.ReportKey(
                    $"output_features[{i}].type",
                    "online and differentially private training do not support vector targets."
                );
            if (output.Type is FeatureType.Ordinal && source.Model.Opset < OrdinalOpset)
                reading.ReportKey(
                    $"output_features[{i}].type",
                    $"an ordinal output needs opset {OrdinalOpset} or later, but {start.Version} uses opset {source.Model.Opset}; use type: category."
                );
        }
    }

    private static bool CheckConnections(
        TrainingConfig config,
        ModelStart start,
        IReadOnlyList<GraphInput> inputs,
        List<PlannedHead> heads,
        PlanReading reading
    )
    {
        var source = start.Graph!.Source;
        List<string> tensors = [.. heads.Select(head => head.Source.Readout.Tensor).Distinct()];

        // A model that is a single dense layer leaves no weights once that layer is replaced.
        if (
            source.Index.NodesFor(tensors).Count > 0
            && source.FindObstacle(tensors) is { } obstacle
        )
            reading.ReportKey(
                "start_from",
                $"{start.Version} cannot be trained, because {obstacle}."
            );

        var needed = source.InputsOf(tensors).Select(input => input.Name).ToList();
        var given = inputs.SelectMany(input => input.TensorNames()).ToList();
        if (needed.Except(given).ToList() is [_, ..] lacking)
            reading.ReportKey(
                "input_features",
                $"the graph also needs {GraphText.Names(lacking)}; add an input feature of that name for each."
            );
        if (
            given
                .Except(needed)
                .Except(heads.Select(head => head.Source.Readout.Mask))
                .Any(name => source.Index.UsesOf(name!).Any()) && config.StartFrom!.Cut is { } cut
        )
            reading.ReportKey(
                "start_from.cut",
                $"'{cut}' does not depend on {GraphText.Names(given.Except(needed))}; remove these input features, or cut the graph later."
            );

        if (
            inputs.FirstOrDefault(input => input.Layout is not null) is { } tensor
            && config is not { Online: null, Privacy: null, Trainer.Adversarial: null }
        )
            reading.ReportKey(
                config.Online is not null ? "online"
                    : config.Privacy is not null ? "privacy"
                    : "trainer.adversarial",
                $"this setting does not support tensor columns, such as the input '{tensor.Tensor.Name}'; remove it."
            );
        if (
            config.Trainer.Adversarial is not null
            && inputs.FirstOrDefault(input => !input.IsContinuous()) is { } discrete
        )
            reading.ReportKey(
                "trainer.adversarial",
                $"adversarial training needs gradients of the inputs, but '{discrete.Tensor.Name}' takes {discrete.Tensor.Datatype}; remove this setting."
            );
        return !reading.Failed;
    }

    private static void CheckOwnHeads(
        TrainingConfig config,
        ModelStart start,
        GraphWeightPlanner weights,
        PlanReading reading,
        List<string> notes
    )
    {
        if (weights.IsDetached)
            reading.ReportKey(
                "start_from",
                $"no gradient reaches any parameter of {start.Version}, because its module runs under no_grad or detaches its result. Deploy it without that, or train a new head with start_from.take: trunk."
            );
        if (config.Lora is not null && !weights.HasFinalLayer && !config.HasObjective)
            notes.Add(
                "No final layer was found in the graph, so only the adapters are trained. If its classifier is untrained, name the classifier's input in start_from.cut."
            );
    }

    private static GraphPlan WithWeights(
        GraphPlan graph,
        GraphWeightPlanner planner,
        TrainingConfig config,
        PlanReading reading,
        List<string> notes
    )
    {
        var trained = planner.Trained();
        notes.AddRange(planner.DescribeFixed());

        // A pretrained image model keeps its statistics, as it does when it is an input's encoder.
        var statistics = graph.Inputs.Any(input => input.Preprocessing is not null)
            ? []
            : planner.Statistics();
        if (config.Privacy is not null && statistics is [var first, ..])
            reading.ReportKey(
                "privacy",
                $"the graph has batch normalization ('{first.Path}'), which mixes the rows of a batch and so breaks differential privacy. Freeze those layers with start_from.rates, such as {{ trunk: 0 }}, or use a model with layer or group normalization."
            );

        if (
            statistics.Count > 0
            && (graph.IsRowByRow || config.Online is not null || config.Trainer.BatchSize == 1)
        )
        {
            notes.Add(
                "Batch normalization keeps its stored statistics, because the graph sees single rows in this run."
            );
            statistics = [];
        }
        return graph with { Weights = [.. trained, .. statistics], Adapters = planner.Adapters() };
    }

    private static IEnumerable<string> Describe(ModelPlan model, ModelStart start, long total)
    {
        var graph = model.Graph!;
        var adapters = graph.Adapters is [var first, ..]
            ? $", with adapters of rank {first.Rank} on {Plurals.Count(graph.Adapters.Count, "matrix", "matrices")}"
            : "";
        yield return $"Fine-tuning the ONNX graph of {start.Version}, which has {total:N0} parameters: {ParameterCount.Of(model):N0} are trained{adapters}{(model.Heads.Any(head => head.Layers.Count > 0) ? ", counting the new layer" : "")}.";

        if (model.Inputs.Any(input => input.Transform is ImageTransform { Resize: null }))
            yield return "The graph gets pixel values from 0 to 255, in training and when it is served.";
        if (start.Graph!.Source.WasHalfPrecision)
            yield return $"{start.Version} uses 16-bit floats. The fine-tuned version stores, takes and returns FP32.";
        if (graph.IsRowByRow)
            yield return "The graph's batch size is fixed at 1, so it runs one row at a time. To train faster, export it with a dynamic batch dimension.";
    }
}
