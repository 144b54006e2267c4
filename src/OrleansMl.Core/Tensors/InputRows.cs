using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Rows as a model's inputs.</summary>
/// <param name="Rows">The batch indices of the rows that can be scored.</param>
/// <param name="Tensors">The inputs for those rows; empty if there are none.</param>
/// <param name="Refused">The first rejection reason for each other row.</param>
/// <param name="Unseen">Categories not seen in training, and implausible numbers. Their rows are still scored.</param>
public sealed record InputRows(
    int[] Rows,
    IReadOnlyList<InferenceTensor> Tensors,
    IReadOnlyList<CellNote> Refused,
    IReadOnlyList<CellNote> Unseen
)
{
    /// <summary>Missing cells that were imputed, each with the value that the model receives.</summary>
    public IReadOnlyList<CellNote> Imputed { get; init; } = [];

    /// <summary>The <see cref="LookupKeys"/> of the rows in <see cref="Tensors"/>.</summary>
    public IReadOnlyList<InferenceTensor> Keys { get; init; } = [];

    /// <summary>Returns the imputed cells by their row in <see cref="Tensors"/>; null if there are none.</summary>
    public IReadOnlyList<CellNote>? GetImputedInTensors()
    {
        if (Imputed.Count == 0)
            return null;

        var positions = Rows.Index().ToLookup(row => row.Item, row => row.Index);
        return
        [
            .. Imputed.SelectMany(cell =>
                positions[cell.Row].Select(position => cell with { Row = position })
            ),
        ];
    }
}
