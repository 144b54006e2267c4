namespace OrleansMl.Core.Flows;

/// <summary>A past trigger to backfill.</summary>
/// <param name="Run">The run ID, the same as if the flow had run at the time.</param>
/// <param name="Cause">The trigger.</param>
/// <param name="Due">When it was due.</param>
public sealed record BackfillTrigger(string Run, string Cause, DateTimeOffset Due);
