namespace OrleansMl.Labeling.Models;

/// <summary>The probabilistic labels of a dataset, and how their model was chosen.</summary>
/// <param name="Probabilities">Rows × classes, row by row. They come from the votes alone, also where a label is known.</param>
/// <param name="Chosen">The label model that computed them.</param>
/// <param name="Explanation">A sentence for the user that gives the reason for the choice.</param>
/// <param name="Scores">Cross-validated scores of all label models; empty if too few labels are known.</param>
/// <param name="Correlated">The correlated functions, most correlated first.</param>
/// <param name="Warnings">Reasons to distrust the labels.</param>
public sealed record LabelModelResult(
    float[] Probabilities,
    LabelModelKind Chosen,
    string Explanation,
    IReadOnlyList<LabelModelScore> Scores,
    IReadOnlyList<FunctionCorrelation> Correlated,
    IReadOnlyList<string> Warnings
);
