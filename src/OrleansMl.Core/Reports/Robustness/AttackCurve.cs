namespace OrleansMl.Core.Reports.Robustness;

/// <summary>The result of one attack at several strengths.</summary>
/// <param name="Name">The start of its metric's name.</param>
/// <param name="Title">Its name in a chart's legend.</param>
/// <param name="Clean">The rows before the attack.</param>
/// <param name="Errors">Each row's error, by strength and row.</param>
internal sealed record AttackCurve(
    string Name,
    string Title,
    AttackedRows Clean,
    IReadOnlyList<double[]> Errors
);
