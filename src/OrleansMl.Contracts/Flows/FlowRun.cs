namespace OrleansMl.Contracts.Flows;

/// <summary>The progress and results of a flow run.</summary>
public sealed record FlowRun
{
    /// <summary>The name of the flow that was run.</summary>
    public required string Flow { get; init; }

    /// <summary>The revision of the flow's definition that this run uses.</summary>
    public required long Revision { get; init; }

    /// <summary>The trigger that started the run, for example a scheduled time, a dataset version (<c>data/parcels@3</c>), or <c>by hand</c> for a manual run.</summary>
    public required string Cause { get; init; }

    /// <summary>The run's steps, in the order in which the flow's definition lists them.</summary>
    public IReadOnlyList<FlowStep> Steps { get; init; } = [];
}
