namespace OrleansMl.Core.Explanations.Perturbation;

/// <param name="Value">The value with all players.</param>
/// <param name="Base">The value with no players.</param>
/// <param name="Contributions">One contribution per player.</param>
public sealed record AttributionResult(
    double Value,
    double Base,
    IReadOnlyList<double> Contributions
);
