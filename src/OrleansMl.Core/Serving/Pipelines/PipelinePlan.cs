using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A pipeline that was checked against the models that it names, ready to run. Immutable.</summary>
public sealed class PipelinePlan
{
    internal PipelinePlan(
        PipelineDocument document,
        ModelSignature signature,
        IReadOnlyList<PlannedNode> nodes,
        IReadOnlyList<PlannedValue> outputs,
        int slots,
        int decisions,
        int rowSets
    )
    {
        Document = document;
        Signature = signature;
        Nodes = nodes;
        Outputs = outputs;
        Slots = slots;
        Decisions = decisions;
        RowSets = rowSets;
    }

    public PipelineDocument Document { get; }

    public ModelSignature Signature { get; }

    /// <summary>The nodes in topological order.</summary>
    internal IReadOnlyList<PlannedNode> Nodes { get; }

    /// <summary>The outputs in signature order.</summary>
    internal IReadOnlyList<PlannedValue> Outputs { get; }

    internal int Slots { get; }

    internal int Decisions { get; }

    internal int RowSets { get; }

    /// <summary>Returns the plan with the columns that callers were given when the pipeline was saved. Its models' aliases may have moved since.</summary>
    internal PipelinePlan WithColumnsOf(ModelSignature saved)
    {
        var inputs = Signature.Inputs.Select(input =>
            saved.Inputs.FirstOrDefault(each => each.Name == input.Name)
                is { Columns: not null } packed
                ? packed
                : input
        );
        return new(
            Document,
            Signature with
            {
                Inputs = [.. inputs],
            },
            Nodes,
            Outputs,
            Slots,
            Decisions,
            RowSets
        );
    }
}
