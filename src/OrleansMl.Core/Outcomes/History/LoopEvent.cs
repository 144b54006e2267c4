namespace OrleansMl.Core.Outcomes.History;

/// <summary>Something that a report counts. Equal events are the same one, however often they are recorded.</summary>
/// <param name="At">In Unix milliseconds.</param>
/// <param name="Number">Distinguishes the events of one millisecond: a version, or the hash of a run's ID.</param>
public sealed record LoopEvent(LoopEventKind Kind, long At, long Number);
