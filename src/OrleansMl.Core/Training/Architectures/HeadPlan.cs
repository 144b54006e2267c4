using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// One output feature. The exported graph's outputs are, for Category: <c>{Name}</c> BYTES N (INT64 N for integer labels) and
/// <c>{Name}_probabilities</c> FP32 N×C; for Binary: <c>{Name}</c> BOOL N and <c>{Name}_probability</c> FP32 N; for Number: <c>{Name}</c> FP32
/// N, or FP64 N with a <see cref="TargetOffset"/>; for Representation: <c>{Name}</c> FP32 N×W, the combiner's output.
/// </summary>
public sealed record HeadPlan
{
    /// <summary>The feature's name: the ONNX output, and the prefix of its parameters.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The target column. Category: strings, integers, dates or booleans (spelled as in the source, else <c>false</c> and <c>true</c>). Binary:
    /// booleans, or 0 and 1. Number: numbers. A Representation has no column, so this is its name.
    /// </summary>
    public required string Column { get; init; }

    /// <summary>The column as its dataset describes it; null where it is not known.</summary>
    public DatasetColumn? Source { get; init; }

    /// <summary>Binary: the tag predicted for a multi-label column; null if the column itself is binary.</summary>
    public TagPlan? Tag { get; init; }

    /// <summary>Category, Binary, Number or Representation.</summary>
    public required FeatureType Type { get; init; }

    /// <summary>
    /// The layers from the combiner to logits (Category: C, Binary: 1) or a value (Number: 1). For Representation, the projection head, used
    /// only in training.
    /// </summary>
    public required IReadOnlyList<Layer> Layers { get; init; }

    public required LossKind Loss { get; init; }

    /// <summary>The loss inside an imported graph, whose statistics are the head's output; null for a head that predicts.</summary>
    public Objective? Objective { get; init; }

    /// <summary>The plan of a task on tables; otherwise null.</summary>
    public TaskPlan? Task { get; init; }

    /// <summary>Number: the dimensions of a target with several values per row, whose loss and metrics are means over all of them; otherwise empty.</summary>
    public IReadOnlyList<int> Shape { get; init; } = [];

    /// <summary>Category: the labels by class index, as text. Binary: empty.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>Whether the classes are ordinal, in ascending order. The prediction is then the median class, which minimizes the expected class distance.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Whether the labels are integers, which are served as INT64.</summary>
    public bool IntegerClasses { get; init; }

    /// <summary>One weight per class (Category), or {negative, positive} (Binary); empty if all are 1.</summary>
    public IReadOnlyList<float> ClassWeights { get; init; } = [];

    /// <summary>The fraction of the target spread over all classes, in [0, 1).</summary>
    public float LabelSmoothing { get; init; }

    /// <summary>Huber's threshold.</summary>
    public float HuberDelta { get; init; } = 1;

    /// <summary>The target quantile of the quantile loss; null for other losses.</summary>
    public float? Share { get; init; }

    /// <summary>The variance power of the Poisson loss (1) or the Tweedie loss, whose score is the logarithm of the prediction; otherwise null.</summary>
    public double? VariancePower { get; init; }

    /// <summary>The divisor of similarities in the contrastive loss; null for other losses.</summary>
    public float? Temperature { get; init; }

    /// <summary>Number: the network learns (y − TargetShift) / TargetScale; the graph undoes it.</summary>
    public float TargetShift { get; init; }

    /// <summary>Number: above 0.</summary>
    public float TargetScale { get; init; } = 1;

    /// <summary>
    /// Number: subtracted in double precision before training and added back by the graph, whose output is then FP64. It keeps the digits of a
    /// target that is large compared with its spread. <see cref="TargetShift"/> applies to the remainder. Null: FP32 is precise enough.
    /// </summary>
    public double? TargetOffset { get; init; }

    /// <summary>Number: the lowest and the highest scaled target, if a federated job declared its range; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<float>? ScaledRange { get; init; }

    /// <summary>The head's weight in the total loss.</summary>
    public float Weight { get; init; } = 1;

    /// <summary>The column of row weights, or null. It is not stored, because a later training of the model may have other rows.</summary>
    [JsonIgnore]
    public string? SampleWeight { get; init; }

    /// <summary>The name of the input that multiplies the prediction, or null.</summary>
    public string? Exposure { get; init; }

    /// <summary>The index of the positive class of a category with two classes; otherwise null.</summary>
    public int? PositiveClass { get; init; }

    /// <summary>The decision threshold of two classes; null: the more probable class is predicted, or the threshold is not tuned yet.</summary>
    public DecisionThreshold? Threshold { get; init; }

    /// <summary>The goal that the threshold is still to be tuned for; otherwise null.</summary>
    public ThresholdConfig? ThresholdGoal { get; init; }

    /// <summary>Returns whether the head predicts one value of its column per row, which training compares with the true one.</summary>
    public bool HasTarget() =>
        Type is not FeatureType.Representation
        && Objective is null
        && Task?.HasTarget() is not false;

    /// <summary>Converts a number's score to its prediction, less <see cref="TargetOffset"/>.</summary>
    public float NumberOf(double score)
    {
        var linear = ((float)score * TargetScale) + TargetShift;
        return VariancePower is null ? linear : MathF.Exp(linear);
    }

    /// <summary>Returns the head of a tree model. It has no layers, and LightGBM applies a log link to the unscaled target.</summary>
    internal HeadPlan ForTrees() =>
        this with
        {
            Layers = [],
            TargetShift = VariancePower is null ? TargetShift : 0,
        };

    /// <summary>Returns the number of target values per row.</summary>
    public int TargetWidth() => Shape.Aggregate(1, (product, length) => product * length);

    /// <summary>Returns the labels by class index: <see cref="Classes"/>, or <c>false</c> and <c>true</c> for a binary output.</summary>
    public IReadOnlyList<string> Labels() =>
        Type is FeatureType.Binary ? ["false", "true"] : Classes;

    /// <summary>Returns the predicted class for a row's probabilities.</summary>
    public int ClassOf(ReadOnlySpan<float> probabilities)
    {
        if (Threshold is { PositiveIndex: var positive, Value: var threshold })
            return probabilities[positive] > threshold ? positive : 1 - positive;
        if (!IsOrdered)
            return CategoryMetrics.IndexOfMax(probabilities);
        var place = 0;
        var sum = 0f;
        while (place < probabilities.Length - 1 && (sum += probabilities[place]) < 0.5f)
            place++;
        return place;
    }
}
