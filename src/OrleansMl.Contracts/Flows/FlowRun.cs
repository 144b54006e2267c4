namespace OrleansMl.Contracts.Flows;

/// <summary>The progress and results of a flow run.</summary>
public sealed record FlowRun
{
    /// <summary>The flow.</summary>
    public required string Flow { get; init; }

    /// <summary>The flow's revision.</summary>
    public required long Revision { get; init; }

    /// <summary>The trigger that started the run, for example a scheduled time, a dataset version (<c>data/parcels@3</c>), or <c>by hand</c> for a manual run.</summary>
    public required string Cause { get; init; }

    /// <summary>The steps, in document order.</summary>
    public IReadOnlyList<FlowStep> Steps { get; init; } = [];
}
