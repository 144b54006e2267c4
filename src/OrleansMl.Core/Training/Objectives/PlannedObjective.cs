using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures.Layers;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>What a task decides for a run.</summary>
/// <param name="Objective">The loss.</param>
/// <param name="Outputs">The served outputs: some of the graph's own, and those of <see cref="Objective.WriteOutputs"/>.</param>
internal sealed record PlannedObjective(Objective Objective, IReadOnlyList<TensorSignature> Outputs)
{
    /// <summary>The tensor that the graph's final layer computes, which <c>heads</c> addresses; null if it has none.</summary>
    public string? Scores { get; init; }

    /// <summary>The layer of a new head, which <see cref="ObjectiveGraph.Linear"/> applies; null if the graph needs none.</summary>
    public LinearLayer? NewHead { get; init; }
}
