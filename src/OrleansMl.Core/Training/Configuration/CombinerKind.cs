namespace OrleansMl.Core.Training.Configuration;

/// <summary>How encoded inputs are combined.</summary>
public enum CombinerKind
{
    /// <summary>Concatenation followed by dense layers.</summary>
    Concat,

    /// <summary>Concatenation only. With passthrough inputs, this is a linear or logistic model.</summary>
    Linear,

    /// <summary>Joined, then compared with training rows: kernel ridge regression.</summary>
    Kernel,
}
