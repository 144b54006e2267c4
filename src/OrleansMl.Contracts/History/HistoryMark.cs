namespace OrleansMl.Contracts.History;

/// <summary>An event, such as a new model version, that may explain a change in a metric's time series.</summary>
/// <param name="At">When the event happened.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Text">A description of the event, for example <c>Version 3 registered</c>.</param>
public sealed record HistoryMark(DateTimeOffset At, HistoryMarkKind Kind, string Text);
