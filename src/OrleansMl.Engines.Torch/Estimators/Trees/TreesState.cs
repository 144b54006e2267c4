using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>How far the trees of a model's outputs are learnt, one output after the other.</summary>
internal sealed class TreesState
{
    /// <summary>The outputs that are done, then the one under way.</summary>
    public List<HeadTrees> Heads { get; init; } = [];

    /// <summary>Whether the last of <see cref="Heads"/> is still being learnt.</summary>
    public bool IsUnderWay { get; set; }

    /// <summary>Its best loss on rows that aren't learnt from.</summary>
    public double? Best { get; set; }

    /// <summary>Its iterations up to there.</summary>
    public int BestIterations { get; set; }
}
