namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Pooling after convolutions.</summary>
public enum PoolingKind
{
    None,

    /// <summary>The maximum of each window.</summary>
    Max,
}
