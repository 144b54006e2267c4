using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>
/// The rows of a ZIP file that is scored without being imported: those of its metadata table, or else one per image. Image cells hold
/// paths within the archive instead of hashes.
/// </summary>
internal sealed class ImageTable : ITable, IImageFiles
{
    private const string LabelColumn = "label";

    private readonly ImageArchive _archive;
    private readonly ILookup<string, ArchivedFile> _files;
    private readonly long _maxBytes;
    private readonly OpenTable? _metadata;
    private readonly List<FolderImage> _images = [];
    private readonly List<string> _notes = [];

    /// <summary>The image column that the metadata table calls <c>file_name</c>, as in Hugging Face's image folders.</summary>
    private readonly string? _renamed;

    private ImageTable(ImageArchive archive, TableRequest request, DataOptions limits)
    {
        _archive = archive;
        _maxBytes = limits.MaxBytesPerValue;
        _files = archive.Files.ToLookup(file => PlainText.Of(file.Path));
        _metadata = OpenMetadata(archive, request, limits);

        var image = request.ImageColumns[0];
        var schema = _metadata?.Schema ?? ReadFolders(image);
        if (!schema.Any(column => request.ImageColumns.Contains(column.Name)))
            _renamed = image;

        Schema =
        [
            .. schema
                .Select(column =>
                    column.Name == ImagePathSource.MetadataColumn
                        ? column with
                        {
                            Name = _renamed ?? column.Name,
                        }
                        : column
                )
                .Select(column =>
                    request.ImageColumns.Contains(column.Name)
                        ? column with
                        {
                            Kind = ColumnKind.ImageFile,
                        }
                        : column
                ),
        ];
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public IReadOnlyList<string> Reading => _metadata?.Reading ?? _notes;

    public IImageFiles Images => this;

    /// <summary>Returns null if the model takes no images, or the file is not an archive.</summary>
    public static ImageTable? Open(TableRequest request, DataOptions limits)
    {
        if (
            request.ImageColumns.Count == 0
            || ImageArchive.Open(request.File, limits) is not { } archive
        )
            return null;

        try
        {
            return new ImageTable(archive, request, limits);
        }
        catch
        {
            archive.Dispose();
            throw;
        }
    }

    public IEnumerable<TableBatch> Read(
        IReadOnlyList<TableColumn> columns,
        CancellationToken cancellationToken
    )
    {
        var stored = columns.Select(column => new TableColumn(
            column.Name == _renamed ? ImagePathSource.MetadataColumn : column.Name,
            column.Kind is ColumnKind.ImageFile ? null : column.Kind
        ));
        var batches = _metadata?.Read([.. stored], cancellationToken) ?? [ListImages(columns)];
        return batches.Select(batch => ResolvePaths(batch, columns));
    }

    byte[] IImageFiles.Read(string hash)
    {
        var content = new byte[LengthOf(hash)];
        _files[PlainText.Of(hash)].Single().Read(content);
        return content;
    }

    public int LengthOf(string hash) => (int)_files[PlainText.Of(hash)].Single().Entry.Length;

    public void Dispose()
    {
        _metadata?.Dispose();
        _archive.Dispose();
    }

    private static OpenTable? OpenMetadata(
        ImageArchive archive,
        TableRequest request,
        DataOptions limits
    )
    {
        if (
            archive.Files.FirstOrDefault(file => file.Path is "metadata.csv" or "metadata.jsonl")
            is not { } table
        )
            return null;

        // The upload's folder is deleted with the request.
        var path = $"{request.File.Path}.metadata";
        table.Extract(path);
        return new OpenTable(
            request with
            {
                File = new DatasetSourceFile(request.File.Name, path),
            },
            limits
        );
    }

    private DatasetColumn[] ReadFolders(string imageColumn)
    {
        if (MaskLayout.Find([_archive]) is { } pairs)
        {
            _images.AddRange(pairs.Images.SelectMany(images => images));
            _notes.Add("skipped the files outside the image folders, such as masks");
        }
        else
        {
            var layout = new FolderLayout(_archive);
            _images.AddRange(layout.Images);
            _notes.AddRange(layout.Notes);
        }

        if (_images.Exists(image => image.Split is DatasetSplits.Train))
            _notes.Add(
                "warning: the images of the training folder are scored too. To score one split, pass its folder"
            );

        DatasetColumn column = new() { Name = imageColumn, Kind = ColumnKind.ImageFile };
        return _images.Exists(image => image.Label is not null)
            ? [column, new() { Name = LabelColumn, Kind = ColumnKind.Text }]
            : [column];
    }

    private TableBatch ListImages(IReadOnlyList<TableColumn> columns) =>
        new(
            _images.Count,
            [.. _images.Select((_, row) => row + 1L)],
            [
                .. columns.Select(column => new ColumnBatch
                {
                    Texts =
                    [
                        .. _images.Select(image =>
                            column.Name == Schema[0].Name ? image.Name : image.Label
                        ),
                    ],
                }),
            ],
            Unread: []
        );

    private TableBatch ResolvePaths(TableBatch batch, IReadOnlyList<TableColumn> columns)
    {
        var unread = batch.Unread.ToList();
        foreach (
            var (column, values) in columns
                .Zip(batch.Columns)
                .Where(pair => pair.First.Kind is ColumnKind.ImageFile)
        )
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                var written = values.Texts![row] ?? "";
                var path = _metadata is null ? written : ImageNames.Normalize(written.Trim());
                var isUsable =
                    _files[PlainText.Of(path)].Take(2).ToList() is [var file]
                    && file.Entry.Length <= _maxBytes;

                values.Texts[row] = isUsable ? path : null;
                if (!isUsable && path.Length > 0)
                    unread.Add(
                        new UnreadCell(
                            row,
                            column.Name,
                            CellPlace.Shorten(written),
                            ColumnKind.ImageFile
                        )
                    );
            }
        }
        return batch with { Unread = unread };
    }
}
