namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Each row's error at each strength: 1 if it was misclassified and otherwise 0, or the absolute error of a regression.</summary>
/// <param name="Fgsm">The errors under FGSM, by strength and row.</param>
/// <param name="Pgd">The errors under PGD, by strength and row.</param>
public sealed record GradientAttackResult(IReadOnlyList<double[]> Fgsm, IReadOnlyList<double[]> Pgd)
{
    /// <summary>Why the analysis could not run on an ONNX graph; null if it ran.</summary>
    public string? Obstacle { get; init; }
}
