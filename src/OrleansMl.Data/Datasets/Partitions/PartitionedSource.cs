using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Partitions;

/// <summary>Adds partition columns to the rows of a table's files.</summary>
internal sealed class PartitionedSource(
    IRowSource table,
    IReadOnlyList<(PartitionColumn Column, ColumnKind Kind)> added,
    IEnumerable<string> stored
) : IRowSource
{
    public IReadOnlyList<DatasetColumn> Schema { get; } =
    [
        .. table.Schema,
        .. added.Select(each => new DatasetColumn { Name = each.Column.Name, Kind = each.Kind }),
    ];

    public bool ProvidesTestSplit => table.ProvidesTestSplit;

    public IReadOnlyCollection<string> SkippedColumns => table.SkippedColumns;

    public long BytesTotal => table.BytesTotal;

    public long BytesRead => table.BytesRead;

    public IReadOnlyList<string> Reading =>
        [
            .. table.Reading,
            .. added.Select(each => each.Column.Describe(each.Kind)),
            .. stored.Select(name =>
                $"'{name}' was read from the files, not from the folder names"
            ),
        ];

    public TableOptions? Form => table.Form;

    public TableOptions? Layout => table.Layout;

    public string? Decisions => table.Decisions;

    public static IRowSource Open(
        DatasetImportRequest request,
        DataOptions options,
        Func<DatasetImportRequest, IRowSource> openFiles
    )
    {
        var partitions = PartitionColumn.Find(
            request.Files,
            MissingWords.Of(request.Table, request.AppendTo?.Form, options)
        );
        if (partitions.Count == 0 || FileFormats.Of(request.Files[0]) is "idx")
            return openFiles(request);

        // Polars and DuckDB can also store the partition columns in the files, with their exact types.
        List<PartitionColumn> stored;
        using (var probe = openFiles(Without(request, partitions)))
            stored = partitions.FindAll(partition =>
                probe.Schema.Any(column => column.Name == partition.Name)
            );

        partitions.RemoveAll(stored.Contains);
        var added = partitions.ConvertAll(partition => (partition, partition.DecideKind(request)));
        return new PartitionedSource(
            openFiles(Without(request, partitions)),
            added,
            stored.Select(partition => partition.Name)
        );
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
                        .. added.Select(each =>
                            each.Column.Repeat(batch.File!, each.Kind, batch.Rows)
                        ),
                    ],
                }
            );

    public void Dispose() => table.Dispose();

    private static DatasetImportRequest Without(
        DatasetImportRequest request,
        List<PartitionColumn> partitions
    ) =>
        request with
        {
            ColumnKinds = request
                .ColumnKinds.ExceptBy(partitions.Select(partition => partition.Name), kind =>
                    kind.Key
                )
                .ToDictionary(),
        };
}
