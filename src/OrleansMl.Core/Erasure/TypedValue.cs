using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Erasure;

/// <summary>A value as a column of numbers or dates stores it.</summary>
/// <param name="Kind">The column's type.</param>
/// <param name="Text">The cell, as <see cref="Core.Datasets.Identity.RowId.TextOf"/> writes it.</param>
public readonly record struct TypedValue(ColumnKind Kind, string Text)
{
    /// <summary>The text that is hashed. No erased value has a control character, so it matches no cell of another type.</summary>
    internal string Tagged => $"\u0001{(int)Kind} {Text}";
}
