using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Tags each batch with its file, and skips the rows that the file's deletion vector removes.</summary>
internal sealed class FolderSource(IRowSource table, IReadOnlyList<DatasetSourceFile> files)
    : IRowSource
{
    public IReadOnlyList<DatasetColumn> Schema => table.Schema;

    public bool ProvidesTestSplit => table.ProvidesTestSplit;

    public IReadOnlyCollection<string> SkippedColumns => table.SkippedColumns;

    public long BytesTotal => table.BytesTotal;

    public long BytesRead => table.BytesRead;

    public IReadOnlyList<string> Reading => table.Reading;

    public TableOptions? Form => table.Form;

    public TableOptions? Layout => table.Layout;

    public string? Decisions => table.Decisions;

    public static IRowSource Wrap(IRowSource table, IReadOnlyList<DatasetSourceFile> files) =>
        files.Any(file => file is { Delta: not null } or { Source: not null })
            ? new FolderSource(table, files)
            : table;

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var byName = files.ToDictionary(file => file.Name);
        return table
            .ReadBatches(cancellationToken)
            .Select(batch => batch with { Origin = OriginOf(batch) })
            .Without(file => file.Delta?.DeletedRows, Schema);

        DatasetSourceFile OriginOf(SourceBatch batch) =>
            batch.File is { } name ? byName[name]
            : files is [var only] ? only
            : throw new InvalidInputException(
                $"{files[0].Name}: files of this format cannot be synced. Import them, or name the format (--format)."
            );
    }

    public void Dispose() => table.Dispose();
}
