using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>A network from raw features to predictions: parallel encoders, concatenated in order, then the combiner, then the heads.</summary>
/// <param name="Inputs">One or more.</param>
/// <param name="Combiner">From the sum of the inputs' widths to CombinerWidth; may be empty (linear and logistic models).</param>
/// <param name="CombinerWidth">The input width of the heads.</param>
/// <param name="Heads">One or more.</param>
public sealed record ModelPlan(
    IReadOnlyList<InputPlan> Inputs,
    IReadOnlyList<Layer> Combiner,
    int CombinerWidth,
    IReadOnlyList<HeadPlan> Heads
)
{
    /// <summary>The one-hot features of a linear model that are written out at most: 64 KiB per row.</summary>
    private const int MaxOneHotWidth = 1 << 14;

    /// <summary>The settings of a tree model; null for a network.</summary>
    public TreesConfig? Trees { get; init; }

    /// <summary>The imported graph that takes the place of the encoders and the combiner; null for a configured model.</summary>
    public GraphPlan? Graph { get; init; }

    /// <summary>The family of its structure, in which a linear model is a network without hidden layers.</summary>
    [JsonIgnore]
    public ModelFamily Family => ModelFamily.Of(this);

    /// <summary>Returns whether an input multiplies a prediction instead of being a feature.</summary>
    public bool IsExposure(InputPlan input) => Heads.Any(head => head.Exposure == input.Name);

    /// <summary>Returns whether every training step runs a pretrained image or text model.</summary>
    public bool RunsEncoders() =>
        Graph?.Inputs.Any(input => input.Preprocessing is not null)
        ?? Inputs.Any(input => input.Tuning is not null);

    /// <summary>Returns whether a text input has a vocabulary, which makes the features many and sparse.</summary>
    public bool HasVocabulary() =>
        Inputs.Any(input => input.Transform is TextTransform { HasVocabulary: true });

    /// <summary>Returns whether a linear model has so many categories that it looks their weights up, instead of multiplying one-hot vectors.</summary>
    public bool LooksUpWeights() =>
        Combiner.Count == 0
        && Heads.All(head => head.Layers is [LinearLayer { Bias: true }])
        && Inputs.Sum(input => input.Encoder is [OneHotLayer] ? input.Width : 0) > MaxOneHotWidth;

    /// <summary>Returns whether training reads the pixels of image files.</summary>
    public bool DecodesImages() =>
        Inputs.Any(input => input.RowTransform() is ImageTransform { Resize: not null });

    /// <summary>Returns whether its weights or activations may fill a worker's memory, however small its table is.</summary>
    public bool IsMemoryIntensive() => Graph is not null || RunsEncoders() || DecodesImages();
}
