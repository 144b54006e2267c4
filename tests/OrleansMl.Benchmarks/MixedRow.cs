namespace OrleansMl.Benchmarks;

/// <summary>A row of <see cref="MixedTable"/>. A missing number is NaN, and a missing category is empty.</summary>
internal sealed record MixedRow(float[] Numbers, string[] Categories, bool Label);
