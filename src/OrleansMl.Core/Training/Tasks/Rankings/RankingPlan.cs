using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Tasks.Rankings;

/// <summary>A ranking. Its output is a score, whose order within a query is all that counts.</summary>
/// <param name="Query">The query column, which predictions do not need.</param>
public sealed record RankingPlan(string Query) : TaskPlan
{
    internal override TableTask Descriptor => (TableTask)TaskRegistry.Get(FeatureType.Ranking);

    /// <inheritdoc/>
    public override bool IsBoostedTrees() => true;

    /// <inheritdoc/>
    public override string GroupColumn() => Query;

    internal override ModelSignature Describe(
        HeadPlan head,
        IReadOnlyList<TensorSignature> inputs
    ) =>
        new()
        {
            Inputs = inputs,
            Outputs = [Output(head, "FP32")],
            Objective = Descriptor.Key,
        };
}
