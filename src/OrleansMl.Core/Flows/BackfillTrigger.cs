namespace OrleansMl.Core.Flows;

/// <summary>One cause of before.</summary>
/// <param name="Run">The id of its run: the same as if the flow had run then.</param>
/// <param name="Cause">What it is for.</param>
/// <param name="Due">When it was due.</param>
public sealed record BackfillTrigger(string Run, string Cause, DateTimeOffset Due);
