namespace OrleansMl.Services.Flows;

/// <summary>One invocation of a flow step.</summary>
/// <param name="Id">The cluster-wide ID.</param>
/// <param name="Document">The step's YAML, with all values substituted.</param>
/// <param name="By">The caller: <c>flow/NAME</c>.</param>
public sealed record StepCall(string Id, string Document, string By)
{
    /// <summary>True if no earlier attempt of the run can have started this step.</summary>
    public bool IsFirst { get; init; }

    /// <summary>Whether the result of an identical earlier step may be used.</summary>
    public bool MayReuse { get; init; } = true;

    /// <summary>Whether the flow has a promotion step.</summary>
    public bool FlowHasPromotionStep { get; init; }

    /// <summary>Whether someone started the flow's run, instead of its schedule or a trigger.</summary>
    internal bool IsManual { get; init; }

    /// <summary>The ID of the flow's run.</summary>
    internal string Run { get; init; } = "";
}
