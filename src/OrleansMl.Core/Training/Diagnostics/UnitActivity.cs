namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The activity of an activation layer on a sample of the training rows. The unit of a convolution is its channel.</summary>
/// <param name="Step">The step after which it was measured.</param>
/// <param name="Layer">The layer's name.</param>
/// <param name="Units">The number of units.</param>
/// <param name="Dead">The fraction of units that no row activated; null for tanh and sigmoid.</param>
/// <param name="Saturated">The fraction of activations within 1% of a limit; null except for tanh and sigmoid.</param>
public sealed record UnitActivity(
    long Step,
    string Layer,
    int Units,
    double? Dead,
    double? Saturated
);
