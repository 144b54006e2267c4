namespace OrleansMl.Core.Explanations.Scores;

/// <summary>Rows as a <see cref="ScoreLayer"/> sees them.</summary>
/// <param name="Rows">The rows to explain.</param>
/// <param name="Background">The rows that they are compared with.</param>
/// <param name="Players">For each encoded feature, the column that it is computed from.</param>
internal sealed record EncodedRows(
    IReadOnlyList<double[]> Rows,
    IReadOnlyList<double[]> Background,
    int[] Players
);
