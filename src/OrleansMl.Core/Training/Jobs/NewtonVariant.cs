namespace OrleansMl.Core.Training.Jobs;

/// <summary>What devices send under the strategy <c>newton</c>.</summary>
public enum NewtonVariant
{
    /// <summary>The gradient and the curvature.</summary>
    Plain,

    /// <summary>Only the gradient, in coordinates that the statistics round has standardized. Noise would swamp the curvature.</summary>
    Private,
}
