namespace OrleansMl.Core.Training.Architectures;

/// <summary>BOOL N×1, or FP32 N×1 with NaN where missing → float N×1 of 0 and 1. The column holds booleans or the integers 0 and 1.</summary>
/// <param name="Fill">The replacement for a missing value.</param>
/// <param name="AllowsMissing">Whether requests may omit the value because the dataset has missing values. BOOL cannot represent those.</param>
public sealed record BinaryTransform(bool Fill, bool AllowsMissing = false) : InputTransform;
