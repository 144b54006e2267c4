using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Federated.Core.Packaging;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Worker.Packaging;

/// <summary>Adds the targets, the loss and the accuracy to a served model. It is the counterpart of <see cref="HeadLoss"/>.</summary>
/// <param name="model">The served model.</param>
/// <param name="exampleWeights">The tensor [N, 1] that multiplies each example's loss, or null.</param>
internal sealed class LossExporter(OnnxModel model, string? exampleWeights)
{
    private readonly GraphWriter _graph = new(model.Graph);
    private readonly GraphIndex _index = new(model.Graph);

    /// <summary>Returns the targets of a model's manifest.</summary>
    public static IReadOnlyList<DeviceTarget> TargetsOf(ModelPlan plan) =>
        [.. plan.Predicting().Select(TargetOf).DistinctBy(target => target.Tensor)];

    /// <summary>Returns a head's target. The tags or quantiles of one column share theirs.</summary>
    public static DeviceTarget TargetOf(HeadPlan head)
    {
        if (head.Tag is null && head.Type is not FeatureType.Number)
            return new()
            {
                Name = head.Column,
                Tensor = $"target/class/{head.Name}",
                Classes = head is { Type: FeatureType.Binary, Source.Kind: ColumnKind.Integer }
                    ? ["0", "1"]
                    : head.Labels(),
            };

        var datatype =
            head.Tag is not null ? "BYTES"
            : head.TargetOffset is null ? null
            : "FP64";
        return new()
        {
            Name = head.Column,
            Tensor = $"target/{datatype ?? "FP32"}/{head.Column}",
            Datatype = datatype,
            Shape = head.Shape.Count == 0 ? null : [.. head.Shape.Select(length => (long)length)],
            Range = PlausibleRanges.Of(head),
        };
    }

    /// <summary>Returns the scalar tensors with the batch's mean loss, and with the mean accuracy of the classifying heads if there are any.</summary>
    public (string Loss, string? Accuracy) Write(
        IReadOnlyList<HeadPlan> heads,
        IReadOnlyDictionary<string, string> scores
    )
    {
        if (heads is [{ Objective: not null } only])
            return (WeightedMean(scores[only.Name]), null);

        foreach (var target in heads.Select(TargetOf).DistinctBy(target => target.Tensor))
            model.Graph.Input.Add(
                GraphValues.Batched(
                    target.Tensor,
                    target.Classes is null
                        ? GraphValues.TypeOf(target.Datatype ?? "FP32")
                        : DataType.Int64,
                    target.Shape ?? []
                )
            );

        var loss = heads
            .Select(head => Apply("Mul", Loss(head, scores[head.Name]), head.Weight))
            .Aggregate((sum, next) => Apply("Add", sum, next));
        var hits = heads.Where(head => head.Type is not FeatureType.Number).Select(Hits).ToList();
        return (
            loss,
            hits.Count == 0 ? null : Mean(_graph.Node("Concat", hits, [Integer("axis", 0)]))
        );
    }

    /// <summary>Returns the loss of an objective's statistics. A batch without any weight has the loss 0.</summary>
    private string WeightedMean(string statistics)
    {
        return Apply("Div", SumOf(0), Apply("Max", SumOf(1), 1e-12f));

        string SumOf(long column) =>
            Sum(_graph.Node("Gather", [statistics, _graph.Integers(column)], [Integer("axis", 1)]));
    }

    private string Loss(HeadPlan head, string scores)
    {
        if (head.Loss is LossKind.CrossEntropy)
            return CrossEntropy(
                head,
                Apply("Reshape", scores, _graph.Integers(-1, head.Classes.Count))
            );

        var values = Flat(scores);
        if (head.Loss is LossKind.BinaryCrossEntropy)
            return Mean(Weighted(BinaryCrossEntropy(head, values), width: 1));

        var error = Apply("Sub", values, ScaledTarget(head));
        var losses = head.Loss switch
        {
            LossKind.MeanSquared => Apply("Mul", error, error),
            LossKind.MeanAbsolute => Apply("Abs", error),
            LossKind.Huber => Huber(Apply("Abs", error), head.HuberDelta),
            LossKind.Quantile => Apply(
                "Sub",
                Apply("Relu", error),
                Apply("Mul", error, head.Share!.Value)
            ),
            _ => throw new NotSupportedException($"Devices do not support the loss {head.Loss}."),
        };
        return Mean(Weighted(losses, head.TargetWidth()));
    }

    /// <summary>Multiplies the <paramref name="width"/> values of each example by its weight.</summary>
    private string Weighted(string values, int width) =>
        exampleWeights is null
            ? values
            : Apply("Mul", Apply("Reshape", values, _graph.Integers(-1, width)), exampleWeights);

    private string CrossEntropy(HeadPlan head, string logits)
    {
        var count = head.Classes.Count;
        var target = TargetOf(head).Tensor;
        var weights = _graph.Floats(
            [count],
            [.. head.ClassWeights.Count > 0 ? head.ClassWeights : Enumerable.Repeat(1f, count)]
        );
        var oneHot = _graph.Cast(
            Apply(
                "Equal",
                Apply("Reshape", target, _graph.Integers(-1, 1)),
                _graph.Integers([.. Enumerable.Range(0, count)])
            ),
            DataType.Float
        );

        // A batch whose classes all have the weight 0 has no loss, instead of 0 divided by 0.
        var total = Sum(Apply("Gather", weights, target));
        var factor = Apply(
            "Where",
            Apply("Greater", total, 0),
            Apply("Div", _graph.Floats([], -1), total),
            _graph.Floats([], 0)
        );
        var coefficients = Apply("Mul", Smooth(oneHot, head, count), Apply("Mul", weights, factor));
        return Sum(
            Apply(
                "Mul",
                _graph.Node("LogSoftmax", [logits], [Integer("axis", 1)]),
                Weighted(coefficients, count)
            )
        );
    }

    private string BinaryCrossEntropy(HeadPlan head, string logits)
    {
        var target = ClassIndex(head);
        var losses = Apply(
            "Sub",
            Apply("Softplus", logits),
            Apply("Mul", logits, Smooth(_graph.Cast(target, DataType.Float), head, classes: 2))
        );
        return head.ClassWeights.Count == 0
            ? losses
            : Apply(
                "Mul",
                losses,
                Apply("Gather", _graph.Floats([2], [.. head.ClassWeights]), target)
            );
    }

    private string Huber(string distance, float delta)
    {
        var quadratic = Apply("Min", distance, delta);
        return Apply("Mul", quadratic, Apply("Sub", distance, Apply("Mul", quadratic, 0.5f)));
    }

    private string Smooth(string target, HeadPlan head, int classes) =>
        head.LabelSmoothing == 0
            ? target
            : Apply(
                "Add",
                Apply("Mul", target, 1 - head.LabelSmoothing),
                head.LabelSmoothing / classes
            );

    private string ScaledTarget(HeadPlan head)
    {
        var target = TargetOf(head).Tensor;
        if (head.Shape.Count > 0)
            target = Flat(target);
        if (head.TargetOffset is { } offset)
            target = _graph.Cast(Apply("Sub", target, _graph.Double(offset)), DataType.Float);
        return Apply("Div", Apply("Sub", target, head.TargetShift), head.TargetScale);
    }

    private string ClassIndex(HeadPlan head)
    {
        if (head.Tag is not { } tag)
            return TargetOf(head).Tensor;

        Import(TextExporter.Domain, version: 1);
        Import(TransformExporter.MlDomain, OnnxExporter.MlOpset);
        return _graph.Cast(
            Flat(
                new TextExporter(_graph).Write(
                    new TagsTransform(tag.Separator, [tag.Value]),
                    TargetOf(head).Tensor
                )
            ),
            DataType.Int64
        );
    }

    // The served label respects thresholds and ordinal classes. A category's is looked up by its class index.
    private string Hits(HeadPlan head)
    {
        var predicted =
            head.Type is FeatureType.Binary
                ? _graph.Cast(head.Name, DataType.Int64)
                : _index.ProducerOf(head.Name)!.Input[1];
        return _graph.Cast(Apply("Equal", predicted, ClassIndex(head)), DataType.Float);
    }

    private void Import(string domain, long version)
    {
        if (model.Proto.OpsetImport.All(set => set.Domain != domain))
            model.Proto.OpsetImport.Add(
                new OperatorSetIdProto { Domain = domain, Version = version }
            );
    }

    private string Flat(string x) => Apply("Reshape", x, _graph.Integers(-1));

    private string Mean(string x) => _graph.Node("ReduceMean", [x], [Integer("keepdims", 0)]);

    private string Sum(string x) => _graph.Node("ReduceSum", [x], [Integer("keepdims", 0)]);

    private string Apply(string operation, string x, float scalar) =>
        Apply(operation, x, _graph.Floats([], scalar));

    private string Apply(string operation, params string[] inputs) =>
        _graph.Node(operation, inputs);
}
