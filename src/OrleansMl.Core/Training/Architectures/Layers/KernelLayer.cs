namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>
/// y = k(xP, C)Wᵀ with the Matérn 3/2 kernel k = (1 + d)·e⁻ᵈ of the Euclidean distance d. The layer computes in double precision,
/// because its large weights of opposite signs cancel.
/// </summary>
/// <param name="Inputs">The width of x. The projection P is square.</param>
/// <param name="Centers">The rows of C, which are projected training rows.</param>
/// <param name="Outputs">The width of y.</param>
/// <param name="LengthScale">The distance d = 1, as a multiple of the typical distance between two training rows.</param>
/// <param name="MetricIterations">How often training refits P.</param>
public sealed record KernelLayer(
    int Inputs,
    int Centers,
    int Outputs,
    double LengthScale,
    int MetricIterations
) : Layer
{
    /// <summary>The smallest squared distance. Rounding can make it negative, and the square root has no gradient at zero.</summary>
    public const double MinSquaredDistance = 1e-24;
}
