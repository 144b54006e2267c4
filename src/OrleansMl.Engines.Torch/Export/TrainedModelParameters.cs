using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>A trained model's parameters.</summary>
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

    /// <summary>Writes the nodes of a task that has its own trainer, from the inputs to the outputs; otherwise null.</summary>
    public Action<GraphWriter>? WriteTask { get; init; }

    /// <summary>The model's weight in an ensemble.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>Returns the name prefix of an ensemble member's arrays; empty for a single model.</summary>
    public static string PrefixOf(IReadOnlyList<TrainedModelParameters> models, int index) =>
        ParameterNames.Member(index, models.Count);
}
