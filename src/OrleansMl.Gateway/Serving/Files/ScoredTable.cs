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

    /// <summary>Returns the table with batches of at most a number of rows.</summary>
    public ScoredTable Limit(int maxRows) =>
        this with
        {
            Read = columns => Read(columns).SelectMany(each => Cut(each.Batch, each.Rows, maxRows)),
        };

    private static IEnumerable<(TableBatch, int[])> Cut(TableBatch batch, int[] rows, int maxRows)
    {
        if (batch.Rows <= maxRows)
            return [(batch, rows)];

        var unread = batch.Unread.ToLookup(cell => cell.Row / maxRows);
        return from part in rows.GroupBy(row => row / maxRows)
            let start = part.Key * maxRows
            let count = Math.Min(maxRows, batch.Rows - start)
            select (
                new TableBatch(
                    count,
                    batch.Lines[start..(start + count)],
                    [.. batch.Columns.Select(each => each.Slice(start, count, batch.Lines.Length))],
                    [.. unread[part.Key].Select(cell => cell with { Row = cell.Row - start })]
                ),
                part.Select(row => row - start).ToArray()
            );
    }
}
