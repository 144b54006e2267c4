namespace OrleansMl.Core.Flows;

/// <summary>The ask to run a flow for several causes of before. The flow's grain alone makes one.</summary>
public sealed record BackfillDocument
{
    /// <summary>The kind of such work.</summary>
    public const string Kind = "backfill";

    /// <summary>The most runs.</summary>
    public const int MostRuns = 1_000;

    /// <summary>What is run; its cause is replaced.</summary>
    public required FlowRunDocument Run { get; init; }

    /// <summary>The runs' ids with what they are for.</summary>
    public required IReadOnlyList<BackfillTrigger> Causes { get; init; }

    /// <summary>Runs at a time.</summary>
    public required int Parallel { get; init; }
}
