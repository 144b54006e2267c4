namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>The decision to return to the previous champion.</summary>
/// <param name="Factor">The champion's loss, as a multiple of the previous one's.</param>
/// <param name="Finding">The evidence, as a clause.</param>
public sealed record Rollback(double Factor, string Finding);
