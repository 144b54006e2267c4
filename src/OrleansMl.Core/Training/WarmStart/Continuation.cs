using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>How a training goes on from an earlier version.</summary>
/// <param name="Start">The version.</param>
/// <param name="Weights">What is taken of it.</param>
/// <param name="Rates">Shares of the learning rate, and when frozen parts thaw.</param>
public sealed record Continuation(
    ModelStart Start,
    WeightTransfer Weights,
    LearningRateMultipliers Rates
)
{
    /// <summary>Only rows of later dataset versions are learnt; null: all are.</summary>
    public int? Since { get; init; }

    /// <summary>Earlier rows that are learnt again beside new ones.</summary>
    public int Replay { get; init; }

    /// <summary>How strongly weights that earlier rows need are held.</summary>
    public double Consolidation { get; init; }

    /// <summary>How much the earlier version's answers count beside the labels.</summary>
    public double Distillation { get; init; }

    /// <summary>For an imported graph, the sentences that say what is trained.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
