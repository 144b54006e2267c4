namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Scaling methods, fitted on the training rows.</summary>
public enum ScalingKind
{
    None,

    /// <summary>To mean 0 and deviation 1.</summary>
    Standardize,

    /// <summary>To [0, 1].</summary>
    MinMax,

    /// <summary>Divides pixels by 255, to [0, 1].</summary>
    Unit,
}
