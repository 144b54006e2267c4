namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The precision of the matrix products or the frozen weights in a training step.</summary>
public enum TrainingPrecision
{
    /// <summary>Single precision.</summary>
    Fp32,

    /// <summary>Bfloat16.</summary>
    Bf16,
}
