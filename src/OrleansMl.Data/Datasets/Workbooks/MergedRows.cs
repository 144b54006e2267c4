namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>Cells of one column that are merged over several rows.</summary>
/// <param name="Column">The column, from 0.</param>
/// <param name="First">The first row, from 1, which has the value.</param>
/// <param name="Last">The last row.</param>
internal sealed record MergedRows(int Column, int First, int Last);
