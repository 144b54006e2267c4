using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Gives synced files the columns that their dataset gained from other files, as missing values.</summary>
internal sealed class CompletedSource(
    IRowSource table,
    IReadOnlyList<DatasetColumn> absent,
    IReadOnlyList<DatasetSourceFile> files
) : IRowSource
{
    public IReadOnlyList<DatasetColumn> Schema { get; } = [.. table.Schema, .. absent];

    public bool ProvidesTestSplit => table.ProvidesTestSplit;

    public IReadOnlyCollection<string> SkippedColumns => table.SkippedColumns;

    public long BytesTotal => table.BytesTotal;

    public long BytesRead => table.BytesRead;

    public IReadOnlyList<string> Reading =>
        [.. table.Reading, .. absent.Select(column => ColumnUnion.Describe(column.Name, files))];

    public TableOptions? Form => table.Form;

    public TableOptions? Layout => table.Layout;

    public static IRowSource Wrap(IRowSource table, DatasetImportRequest request)
    {
        if (request is not { AppendTo: { } parent, Files: [{ Source: not null }, ..] })
            return table;

        var absent = parent
            .Schema.ExceptBy(table.Schema.Select(column => column.Name), column => column.Name)
            .ToList();
        if (absent.Find(column => table.SkippedColumns.Contains(column.Name)) is { } unread)
            throw new InvalidInputException(
                $"Cannot append to {parent.Id}: the new files have nested values in column '{unread.Name}' that cannot be read. Correct them, or run a full sync (--full), which skips the column."
            );

        // Files that both lack and add columns are more likely another table, which the append rejects.
        var addsColumns = table
            .Schema.Select(column => column.Name)
            .Except(parent.Schema.Select(column => column.Name))
            .Any(name => name != request.Splits.Column && !request.PersonalData.Protects(name));
        return
            absent.Count > 0
            && !addsColumns
            && absent.TrueForAll(c => ColumnText.IsScalar(c.Kind) || c.Kind is ColumnKind.Tensor)
            ? new CompletedSource(table, absent, request.Files)
            : table;
    }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken) =>
        table
            .ReadBatches(cancellationToken)
            .Select(batch =>
                batch with
                {
                    Columns =
                    [
                        .. batch.Columns,
                        .. absent.Select(column => ColumnBatch.OfMissing(column.Kind, batch.Rows)),
                    ],
                }
            );

    public void Dispose() => table.Dispose();
}
