namespace OrleansMl.Core.Reports.Performance.Slices;

/// <summary>Rows on which a model is significantly worse than on the others.</summary>
/// <param name="Condition">The SQL condition that selects them.</param>
/// <param name="Rows">The positions of all rows that meet the condition.</param>
/// <param name="PValue">The p-value, corrected for all slices that could have been reported.</param>
internal sealed record WeakSlice(string Condition, int[] Rows, double PValue);
