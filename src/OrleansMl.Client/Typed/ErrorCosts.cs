namespace OrleansMl.Client.Typed;

/// <summary>What the two kinds of error cost, in any common unit.</summary>
/// <param name="FalsePositive">The cost of predicting true when the outcome is false, above 0.</param>
/// <param name="FalseNegative">The cost of predicting false when the outcome is true, above 0.</param>
public sealed record ErrorCosts(double FalsePositive = 1, double FalseNegative = 1);
