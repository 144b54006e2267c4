using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>A table whose image paths are replaced with the hashes of uploaded files.</summary>
/// <param name="table">The table, with the paths as text. It is disposed with this source.</param>
/// <param name="columns">The columns with paths.</param>
/// <param name="files">The uploaded files.</param>
/// <param name="isMetadata">Whether the table's files are inside the archive, as in Hugging Face's image folders.</param>
internal sealed class ImagePathSource(
    IRowSource table,
    IReadOnlyList<string> columns,
    ImagePathIndex files,
    bool isMetadata
) : IRowSource
{
    /// <summary>The path column of a metadata file.</summary>
    public const string MetadataColumn = "file_name";

    public IReadOnlyList<DatasetColumn> Schema { get; } =
    [
        .. table.Schema.Select(column =>
            !columns.Contains(column.Name)
                ? column
                : new DatasetColumn
                {
                    Name =
                        isMetadata
                        && column.Name == MetadataColumn
                        && table.Schema.All(other => other.Name != ImageFolderSource.ImageColumn)
                            ? ImageFolderSource.ImageColumn
                            : column.Name,
                    Kind = ColumnKind.ImageFile,
                }
        ),
    ];

    /// <summary>The splits that the folders of metadata files name, by file.</summary>
    public Dictionary<string, byte> Splits { get; init; } = [];

    public bool ProvidesTestSplit =>
        table.ProvidesTestSplit || Splits.ContainsValue(DatasetSplits.Test);

    public IReadOnlyCollection<string> SkippedColumns => table.SkippedColumns;

    public long BytesTotal => table.BytesTotal;

    public long BytesRead => table.BytesRead;

    public IReadOnlyList<string> Reading =>
        [
            .. table.Reading,
            $"read image files from the paths in {ImageNames.List(columns)}",
            .. files.Notes(),
        ];

    public TableOptions? Form => table.Form;

    public TableOptions? Layout => table.Layout;

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var first = 1L;
        foreach (var batch in table.ReadBatches(cancellationToken))
        {
            var folder = isMetadata ? batch.File![..(batch.File!.LastIndexOf('/') + 1)] : "";
            foreach (
                var (column, values) in table
                    .Schema.Zip(batch.Columns)
                    .Where(pair => columns.Contains(pair.First.Name))
            )
                for (var row = 0; row < batch.Rows; row++)
                {
                    var place = batch.Lines is { } lines
                        ? Invariant($"{batch.File}, line {lines[row]}")
                        : Invariant($"Row {first + row}");
                    var path = values.Texts![row];
                    values.Texts[row] = string.IsNullOrWhiteSpace(path)
                        ? null
                        : files.Resolve(folder + path.Trim(), $"{place}, column '{column.Name}'");
                }
            first += batch.Rows;
            yield return Splits.TryGetValue(batch.File ?? "", out var split)
                ? batch with
                {
                    GivenSplit = split,
                }
                : batch;
        }
    }

    public void Dispose() => table.Dispose();
}
