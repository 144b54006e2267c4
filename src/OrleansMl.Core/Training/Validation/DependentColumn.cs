namespace OrleansMl.Core.Training.Validation;

/// <summary>A column along which the rows' targets depend on each other, so that a random split overstates the scores.</summary>
/// <param name="Column">The date or entity column.</param>
/// <param name="Target">The target column.</param>
/// <param name="Correlation">The correlation between a row's target and those of the rows before it in time or in its entity.</param>
public sealed record DependentColumn(string Column, string Target, double Correlation);
