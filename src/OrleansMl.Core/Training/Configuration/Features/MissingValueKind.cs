namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The imputation strategy for missing values.</summary>
public enum MissingValueKind
{
    /// <summary>Reject data with missing values.</summary>
    Refuse,

    /// <summary>The training rows' mean (Number).</summary>
    Mean,

    /// <summary>A given number (Number).</summary>
    Constant,

    /// <summary>The training rows' most frequent value (Binary).</summary>
    MostFrequent,

    /// <summary>False (Binary).</summary>
    AssumeFalse,

    /// <summary>True (Binary).</summary>
    AssumeTrue,
}
