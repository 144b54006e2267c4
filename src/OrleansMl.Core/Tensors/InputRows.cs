using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Rows as a model's inputs.</summary>
/// <param name="Rows">Those that the model can answer, by their number in the batch.</param>
/// <param name="Tensors">Their inputs; none without rows.</param>
/// <param name="Refused">Why the others can't be answered: the first reason of each.</param>
/// <param name="Unseen">Categories that training never saw; their rows are answered.</param>
public sealed record InputRows(
    int[] Rows,
    IReadOnlyList<InferenceTensor> Tensors,
    IReadOnlyList<CellNote> Refused,
    IReadOnlyList<CellNote> Unseen
)
{
    /// <summary>Missing cells that were imputed, each with the value that the model receives.</summary>
    public IReadOnlyList<CellNote> Imputed { get; init; } = [];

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
