namespace OrleansMl.Core.Flows;

/// <summary>A request to run a flow for several past triggers. Only the flow's grain creates one.</summary>
public sealed record BackfillDocument
{
    /// <summary>The task kind.</summary>
    public const string Kind = "backfill";

    /// <summary>The maximum number of runs per backfill.</summary>
    public const int MaxRuns = 1_000;

    /// <summary>The run template, whose trigger is replaced for each run.</summary>
    public required FlowRunDocument Run { get; init; }

    /// <summary>The run IDs and their triggers.</summary>
    public required IReadOnlyList<BackfillTrigger> Causes { get; init; }

    /// <summary>The maximum number of concurrent runs.</summary>
    public required int Parallel { get; init; }
}
