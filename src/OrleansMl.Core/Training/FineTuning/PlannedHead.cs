using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>A head on an imported graph.</summary>
/// <param name="Head">The head. It has layers only if it is new or has new classes.</param>
/// <param name="Then">The head as the start version has it; null if it is new.</param>
internal sealed record PlannedHead(HeadPlan Head, GraphHead Source, HeadPlan? Then)
{
    /// <summary>For an objective: see <see cref="GraphPlan.Served"/>.</summary>
    public ModelSignature? Served { get; init; }

    /// <summary>For an objective: the tensor that the graph's final layer computes, if it has one.</summary>
    public string? Scores { get; init; }
}
