namespace OrleansMl.Core.Tensors;

/// <summary>A diagnostic about one cell.</summary>
/// <param name="Row">The zero-based row index in the batch.</param>
/// <param name="Text">The message, or the value concerned.</param>
public readonly record struct CellNote(int Row, string Column, string Text)
{
    /// <summary>Whether the value is a number beyond its input's plausible range. Among the notes on scored rows, the others are unseen categories.</summary>
    public bool IsImplausible { get; init; }

    /// <summary>Whether the cell has no value. In a scored row, <see cref="Text"/> is the value that was imputed.</summary>
    public bool IsMissing { get; init; }

    /// <summary>Describes a value that the model has not seen, as a clause.</summary>
    public string DescribeUnseen() =>
        IsMissing ? Imputations.Describe(this)
        : IsImplausible ? $"{Text} in '{Column}' is far outside everything seen in training"
        : $"training never saw '{Text}' in '{Column}'";
}
