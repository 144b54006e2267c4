namespace OrleansMl.Core.Explanations;

/// <summary>The rows to explain and their background.</summary>
/// <param name="Table">Holds both sets of rows.</param>
/// <param name="Rows">The table's rows to explain. If the cost limit is reached, only the first ones are explained.</param>
/// <param name="Background">The table's rows that form the background.</param>
/// <param name="Served">The served output of each row of the table.</param>
/// <param name="AreProbabilities">Whether the output holds probabilities.</param>
/// <param name="Element">The element of the output to explain; null: each row's largest.</param>
public sealed record ShapProblem(
    FeatureTable Table,
    int[] Rows,
    int[] Background,
    double[][] Served,
    bool AreProbabilities,
    int? Element
)
{
    /// <summary>Returns the element of the output that is explained for a row of the table.</summary>
    public int ElementOf(int row) => Element ?? Array.IndexOf(Served[row], Served[row].Max());
}
