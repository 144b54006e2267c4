using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>The progress of tree training, which handles one output at a time.</summary>
internal sealed class TreesState
{
    /// <summary>The completed outputs, then the one in progress.</summary>
    public List<HeadTrees> Heads { get; init; } = [];

    /// <summary>Whether the last of <see cref="Heads"/> is still being trained.</summary>
    public bool IsUnderWay { get; set; }

    /// <summary>The current output's best held-out loss.</summary>
    public double? Best { get; set; }

    /// <summary>The iteration count at the best loss.</summary>
    public int BestIterations { get; set; }
}
