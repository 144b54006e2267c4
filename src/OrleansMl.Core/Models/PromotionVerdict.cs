namespace OrleansMl.Core.Models;

/// <summary>The result of evaluating a rule for a candidate.</summary>
/// <param name="Holds">Whether the rule passed. False if it references an unknown metric.</param>
/// <param name="Reason">The rule and each comparison with its values.</param>
public sealed record PromotionVerdict(bool Holds, string Reason);
