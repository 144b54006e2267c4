namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The precision of the matrix products in a training step.</summary>
public enum TrainingPrecision
{
    /// <summary>Single precision.</summary>
    Fp32,

    /// <summary>Mixed precision with bfloat16.</summary>
    Bf16,
}
