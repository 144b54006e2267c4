namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The weights of one layer at one step. Norms that overflowed are <see cref="float.MaxValue"/>.</summary>
/// <param name="Layer">The layer's name.</param>
/// <param name="WeightNorm">The L2 norm of the weights before the step.</param>
/// <param name="GradientNorm">The L2 norm of their gradient, before clipping.</param>
/// <param name="UpdateNorm">The L2 norm of the step's change.</param>
/// <param name="Weights">The weights after the step.</param>
/// <param name="Gradients">The gradient.</param>
public sealed record LayerSample(
    string Layer,
    float WeightNorm,
    float GradientNorm,
    float UpdateNorm,
    Histogram? Weights,
    Histogram? Gradients
)
{
    /// <summary>Returns the size of the update relative to the weights.</summary>
    public double GetUpdateRatio() => WeightNorm > 0 ? (double)UpdateNorm / WeightNorm : 0;
}
