using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>A stack of dense layers.</summary>
public abstract record DenseConfig
{
    /// <summary>The hidden layer widths.</summary>
    [Range(1, 65_536)]
    [Count(0, 64)]
    public virtual IReadOnlyList<int> Hidden { get; init; } = [];

    /// <summary>The activation after each layer.</summary>
    [Key("The activation function after each layer.", For = "mlp cnn resnet concat")]
    public ActivationKind Activation { get; init; }

    /// <summary>The dropout probability after each layer, in [0, 1).</summary>
    [Key("Fraction of features zeroed during training.", For = "mlp cnn resnet concat embedding")]
    [Range(0, 1, Below = true)]
    public double Dropout { get; init; }

    /// <summary>The normalization between each layer and its activation.</summary>
    [Key("The normalization between each dense layer and its activation.", For = "mlp cnn concat")]
    public NormalizationKind Normalization { get; init; }
}
