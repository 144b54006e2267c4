using System.Text.Json.Serialization;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>Gradient boosting settings, with LightGBM's names and defaults.</summary>
public sealed record TreesConfig
{
    /// <summary>The number of boosting rounds. Multiclass models add one tree per class per round.</summary>
    [Key("Number of trees. With more than two classes, this is the number of trees per class.")]
    [Range(1, 100_000)]
    public int NumIterations { get; init; } = 100;

    /// <summary>The shrinkage applied to each tree's output.</summary>
    [Key("Shrinkage applied to each tree's output.")]
    [Range(0, 1, Above = true)]
    public double LearningRate { get; init; } = 0.1;

    /// <summary>The maximum number of leaves per tree.</summary>
    [Key("Maximum number of leaves per tree.")]
    [Range(2, 131_072)]
    public int NumLeaves { get; init; } = 31;

    /// <summary>The maximum tree depth.</summary>
    [Key("Maximum tree depth.", Unset = "no limit")]
    [Range(1, 1_000)]
    public int? MaxDepth { get; init; }

    /// <summary>The minimum number of rows per leaf.</summary>
    [Key("Minimum number of training rows per leaf.")]
    [Range(0, 1_000_000_000)]
    public int MinDataInLeaf { get; init; } = 20;

    /// <summary>The minimum sum of Hessians per leaf.</summary>
    [Key("Minimum sum of Hessians (second derivatives) per leaf.")]
    [Range(0, 1e9)]
    public double MinSumHessianInLeaf { get; init; } = 1e-3;

    /// <summary>The fraction of features sampled per tree.</summary>
    [Key("Fraction of the inputs that each tree may use.")]
    [Range(0, 1, Above = true)]
    public double FeatureFraction { get; init; } = 1;

    /// <summary>The fraction of a tree's features sampled per split.</summary>
    [Key("Fraction of a tree's inputs that each split may use.")]
    [Range(0, 1, Above = true)]
    public double FeatureFractionBynode { get; init; } = 1;

    /// <summary>The fraction of rows sampled per tree.</summary>
    [Key("Fraction of the rows that each tree is trained on.")]
    [Range(0, 1, Above = true)]
    public double BaggingFraction { get; init; } = 1;

    /// <summary>Whether the trees are extremely randomized.</summary>
    [Key(
        "Use extremely randomized trees: each split considers one random threshold per input. This often reduces overfitting."
    )]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ExtraTrees { get; init; }

    /// <summary>The L1 penalty on leaf values.</summary>
    [Key("L1 regularization of the leaf values.")]
    [Range(0, 1e9)]
    public double LambdaL1 { get; init; }

    /// <summary>The L2 penalty on leaf values.</summary>
    [Key(
        "L2 regularization of the leaf values. For a classifier, the default is 1 if its rarest class has up to 10% of the training rows, and falls to 0 at 30%."
    )]
    [Range(0, 1e9)]
    public double LambdaL2 { get; init; }

    /// <summary>The minimum gain of a split.</summary>
    [Key("Minimum gain required for a split.")]
    [Range(0, 1e9)]
    public double MinGainToSplit { get; init; }

    /// <summary>The maximum number of histogram bins per feature.</summary>
    [Key("Maximum number of histogram bins per input.")]
    [Range(2, 65_535)]
    public int MaxBin { get; init; } = 255;

    /// <summary>The smoothing of rare categories toward the average.</summary>
    [Key("How strongly the estimates for rare categories are shrunk toward the average.")]
    [Range(0, 1e9)]
    public double CatSmooth { get; init; } = 10;

    /// <summary>The minimum number of rows per category group.</summary>
    [Key(
        "To split on a categorical input, a tree divides the categories into groups. Each group must have at least this many training rows."
    )]
    [Range(1, 1_000_000_000)]
    public int MinDataPerGroup { get; init; } = 100;

    /// <summary>The most categories of an input whose splits separate one category from the others.</summary>
    [Key(
        "If a categorical input has at most this many values, a split separates one value from the others instead of forming two groups."
    )]
    [Range(1, 65_535)]
    public int MaxCatToOnehot { get; init; } = 4;

    /// <summary>The monotone constraint per input: 1, -1 or 0.</summary>
    [Key(
        "Monotone constraints, keyed by input or column name. With 1, a larger input value never lowers the prediction. With -1, a larger input value never raises the prediction. Categorical inputs cannot be constrained. The quantile and mean_absolute losses do not support constraints.",
        Unset = "none"
    )]
    [Count(1, 1_000, Keys = "input names")]
    [Range(-1, 1)]
    public IReadOnlyDictionary<string, int> MonotoneConstraints { get; init; } =
        new Dictionary<string, int>();

    /// <summary>The number of rounds without improvement after which boosting stops.</summary>
    [Key(
        "Stop after this many consecutive trees bring no improvement on held-out rows. Only the trees up to the last improvement are kept.",
        Unset = "never"
    )]
    [Range(1, 10_000)]
    public int? EarlyStoppingRounds { get; init; }

    /// <summary>For trees that chose their own size: the leaves of the trees that updates and warm starts add. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LaterLeaves { get; init; }

    /// <summary>Returns an input's monotone constraint, which is given by its name or by its column; 0 if it has none.</summary>
    public int DirectionOf(string name, string column) =>
        MonotoneConstraints.TryGetValue(name, out var direction)
            ? direction
            : MonotoneConstraints.GetValueOrDefault(column);
}
