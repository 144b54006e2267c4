namespace OrleansMl.Core.Outcomes.History;

/// <summary>What happened to a model with continuous training. The numbers are stored.</summary>
public enum LoopEventKind
{
    Cycle = 1,
    FailedCycle = 2,
    Promotion = 3,
    Rejection = 4,
    Rollback = 5,
}
