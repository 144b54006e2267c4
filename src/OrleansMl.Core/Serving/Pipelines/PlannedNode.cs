using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Pipelines.Conditions;
using OrleansMl.Core.Serving.Pipelines.Operations;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A node of a pipeline plan. Exactly one of decision, model, operation and merge is set.</summary>
internal sealed record PlannedNode
{
    /// <summary>The step, for messages.</summary>
    public required string Step { get; init; }

    /// <summary>The rows that the node processes.</summary>
    public required RowSet Rows { get; init; }

    public required IReadOnlyList<PlannedValue> Inputs { get; init; }

    /// <summary>The indices of the nodes that must run first.</summary>
    public required IReadOnlyList<int> After { get; init; }

    public IReadOnlyList<int> OutputSlots { get; init; } = [];

    /// <summary>The decision index; −1 if the node is not a decision.</summary>
    public int Decision { get; init; } = -1;

    public Condition? Condition { get; init; }

    public ModelStepReference? Model { get; init; }

    /// <summary>The model's inputs, in the order of <see cref="Inputs"/>.</summary>
    public IReadOnlyList<TensorSignature> ModelInputs { get; init; } = [];

    /// <summary>The model outputs in use, one per slot.</summary>
    public IReadOnlyList<string> ModelOutputs { get; init; } = [];

    /// <summary>The computation of a node that has no model.</summary>
    public RowOperation? Operation { get; init; }

    /// <summary>Whether the node takes each row from the first input that contains it.</summary>
    public bool Merges { get; init; }

    /// <summary>The row sets of a cascade's stages. The node outputs the one-based index of the last set that contains each row.</summary>
    public IReadOnlyList<RowSet> Stages { get; init; } = [];
}
