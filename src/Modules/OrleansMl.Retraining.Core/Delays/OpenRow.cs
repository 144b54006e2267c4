using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Delays;

/// <summary>A row that a young prediction gives, with its reported label or an implied one.</summary>
/// <param name="Weight">The weights of one prediction's rows sum to 1.</param>
public sealed record OpenRow(OutcomeRow Row, double Weight, bool IsImplied);
