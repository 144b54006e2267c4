using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>Boosted trees, in LightGBM's words and with its defaults.</summary>
public sealed record TreesConfig
{
    /// <summary>Trees, for each class where there are more than two.</summary>
    [Key("Trees; for each class, where there are more than two.")]
    [Range(1, 100_000)]
    public int NumIterations { get; init; } = 100;

    /// <summary>How much of each tree's answer counts.</summary>
    [Key("How much of each tree's answer counts.")]
    [Range(0, 1, Above = true)]
    public double LearningRate { get; init; } = 0.1;

    /// <summary>Leaves of a tree.</summary>
    [Key("The most leaves of a tree.")]
    [Range(2, 131_072)]
    public int NumLeaves { get; init; } = 31;

    /// <summary>Decisions one after the other.</summary>
    [Key("The most decisions from a tree's root to a leaf.", Unset = "no limit")]
    [Range(1, 1_000)]
    public int? MaxDepth { get; init; }

    /// <summary>Rows of a leaf.</summary>
    [Key("The fewest training rows of a leaf.")]
    [Range(0, 1_000_000_000)]
    public int MinDataInLeaf { get; init; } = 20;

    /// <summary>Weight of a leaf.</summary>
    [Key("The least weight of a leaf, as the sum of its rows' second derivatives.")]
    [Range(0, 1e9)]
    public double MinSumHessianInLeaf { get; init; } = 1e-3;

    /// <summary>Share of inputs that a tree may use.</summary>
    [Key("Share of the inputs that each tree may use.")]
    [Range(0, 1, Above = true)]
    public double FeatureFraction { get; init; } = 1;

    /// <summary>Share of rows that a tree learns from.</summary>
    [Key("Share of the rows that each tree learns from.")]
    [Range(0, 1, Above = true)]
    public double BaggingFraction { get; init; } = 1;

    /// <summary>Penalty on leaves' answers.</summary>
    [Key("Keeps the leaves' answers few.")]
    [Range(0, 1e9)]
    public double LambdaL1 { get; init; }

    /// <summary>Penalty on the squares of leaves' answers.</summary>
    [Key("Keeps the leaves' answers small.")]
    [Range(0, 1e9)]
    public double LambdaL2 { get; init; }

    /// <summary>What a decision must gain.</summary>
    [Key("The least that a decision must gain.")]
    [Range(0, 1e9)]
    public double MinGainToSplit { get; init; }

    /// <summary>Bins that an input's values are put into.</summary>
    [Key("Bins that an input's values are put into while learning.")]
    [Range(2, 65_535)]
    public int MaxBin { get; init; } = 255;

    /// <summary>How strongly rare categories are taken for average ones.</summary>
    [Key("How strongly rare categories are taken for average ones.")]
    [Range(0, 1e9)]
    public double CatSmooth { get; init; } = 10;

    /// <summary>Rows of a group of categories.</summary>
    [Key("The fewest training rows of a group of categories.")]
    [Range(1, 1_000_000_000)]
    public int MinDataPerGroup { get; init; } = 100;

    /// <summary>Which way answers go with an input: 1, -1 or 0.</summary>
    [Key(
        "By input or column name: 1 if a larger value must never lower the prediction, -1 if it must never raise it. Not for categorical inputs, nor with a quantile or mean_absolute loss.",
        Unset = "none"
    )]
    [Count(1, 1_000, Keys = "input names")]
    [Range(-1, 1)]
    public IReadOnlyDictionary<string, int> MonotoneConstraints { get; init; } =
        new Dictionary<string, int>();

    /// <summary>Trees without a better answer after which no more are learnt.</summary>
    [Key(
        "Ends when so many trees made the answers on rows that aren't learnt from no better, and keeps those before.",
        Unset = "never"
    )]
    [Range(1, 10_000)]
    public int? EarlyStoppingRounds { get; init; }

    /// <summary>Returns an input's monotone constraint, which is given by its name or by its column; 0 if it has none.</summary>
    public int DirectionOf(string name, string column) =>
        MonotoneConstraints.TryGetValue(name, out var direction)
            ? direction
            : MonotoneConstraints.GetValueOrDefault(column);
}
