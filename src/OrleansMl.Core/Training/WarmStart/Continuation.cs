using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>The plan for fine-tuning a base version.</summary>
/// <param name="Weights">The weights to copy.</param>
/// <param name="Rates">The learning rate multipliers and unfreezing schedule.</param>
public sealed record Continuation(
    ModelStart Start,
    WeightTransfer Weights,
    LearningRateMultipliers Rates
)
{
    /// <summary>Train only on rows added after this dataset version; null for all rows.</summary>
    public int? Since { get; init; }

    /// <summary>The number of old rows to replay with the new ones.</summary>
    public int Replay { get; init; }

    /// <summary>The strength of elastic weight consolidation.</summary>
    public double Consolidation { get; init; }

    /// <summary>The weight of the distillation loss relative to the label loss.</summary>
    public double Distillation { get; init; }

    /// <summary>For an imported graph, the sentences that say what is trained.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
