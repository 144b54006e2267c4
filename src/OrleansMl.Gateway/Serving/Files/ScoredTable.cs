using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>A file or dataset whose predictions are streamed.</summary>
/// <param name="Source">Its name and columns.</param>
/// <param name="Reading">What was decided while it was parsed, as sentences.</param>
/// <param name="Read">Reads some columns from the first row on: each batch with the positions of the rows to score.</param>
internal sealed record ScoredTable(
    RowSource Source,
    IReadOnlyList<string> Reading,
    Func<IReadOnlyList<TableColumn>, IAsyncEnumerable<(TableBatch Batch, int[] Rows)>> Read
)
{
    /// <summary>The files to which its image columns refer; null if there are none.</summary>
    public IImageFiles? Images { get; init; }
}
