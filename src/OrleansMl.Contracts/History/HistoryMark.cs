namespace OrleansMl.Contracts.History;

/// <summary>An event that may explain a change in a series.</summary>
/// <param name="At">When the event happened.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Text">The event in words, for example <c>Version 3 registered</c>.</param>
public sealed record HistoryMark(DateTimeOffset At, HistoryMarkKind Kind, string Text);
