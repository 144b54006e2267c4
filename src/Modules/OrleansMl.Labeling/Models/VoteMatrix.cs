namespace OrleansMl.Labeling.Models;

/// <summary>The votes of labeling functions on the rows of a dataset.</summary>
/// <param name="rows">The number of rows.</param>
/// <param name="classes">The number of classes, at least 2.</param>
/// <param name="columns">One array per function: the class index of each row, or <see cref="Abstain"/>.</param>
public sealed class VoteMatrix(int rows, int classes, IReadOnlyList<short[]> columns)
{
    /// <summary>Marks an abstention, or an unknown label.</summary>
    public const short Abstain = -1;

    /// <summary>The number of rows.</summary>
    public int Rows => rows;

    /// <summary>The number of classes.</summary>
    public int Classes => classes;

    /// <summary>The votes of each function.</summary>
    public IReadOnlyList<short[]> Columns => columns;
}
