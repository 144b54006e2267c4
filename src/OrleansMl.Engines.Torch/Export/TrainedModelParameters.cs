using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>What a model has learnt.</summary>
/// <param name="Plan">What it is.</param>
/// <param name="Parameters">Arrays of a network.</param>
internal sealed record TrainedModelParameters(
    ModelPlan Plan,
    IReadOnlyList<NamedParameter> Parameters
)
{
    /// <summary>Trees by output.</summary>
    public IReadOnlyDictionary<string, HeadTrees> Trees { get; init; } =
        new Dictionary<string, HeadTrees>();

    /// <summary>The imported graph that the arrays belong to; null for a configured model.</summary>
    public TrainableGraph? Graph { get; init; }

    /// <summary>How much its answers count beside those of others.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>What the names of a model's arrays begin with: nothing for an only one.</summary>
    public static string PrefixOf(IReadOnlyList<TrainedModelParameters> models, int index) =>
        models.Count == 1 ? "" : $"members.{index}.";
}
