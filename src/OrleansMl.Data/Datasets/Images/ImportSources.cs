using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Opens the rows of an import, whose files are tables, archives of images, or both. It keeps the archives open between passes.</summary>
internal sealed class ImportSources(DataOptions options, string directory, ImageCollector images)
    : IDisposable
{
    private readonly List<ImageArchive> _archives = [];
    private List<DatasetSourceFile>? _tables;
    private bool _isMetadata;

    /// <summary>Starts a pass over the rows.</summary>
    public IRowSource Open(
        DatasetImportRequest request,
        bool isWhole,
        CancellationToken cancellationToken
    )
    {
        if (request.Rows is { } query)
            return new QuerySource(query, request, options) { IsRepeated = isWhole };

        _tables ??= FindTables(request);
        images.Restart();
        if (_tables.Count == 0)
            return OpenFolders(request);

        request = request with { Files = _tables };
        var declared = FindDeclaredColumns(request);
        if (declared.Count == 0 && _archives.Count > 0)
            declared = DetectColumns(request, isWhole, cancellationToken);

        var table = RowSources.Open(request, options, isWhole, images);
        var paths = table
            .Schema.Where(column =>
                column.Kind is ColumnKind.Text
                && declared.Contains(column.Name)
                && !request.PersonalData.Protects(column.Name)
            )
            .Select(column => column.Name)
            .ToList();
        if (paths.Count == 0 && _archives.Count == 0)
            return table;
        if (paths.Count > 0 && _archives.Count > 0)
            return new ImagePathSource(
                table,
                paths,
                new ImagePathIndex(_archives, images),
                _isMetadata
            )
            {
                Splits = _isMetadata ? FindSplits(request) : [],
            };

        table.Dispose();
        throw new InvalidInputException(
            paths.Count > 0
                ? $"{_tables[0].Name}: column '{paths[0]}' holds image paths, but no image files were uploaded. Check that the paths are relative to the table's folder, or pass the images' folder or ZIP file together with the table."
                : $"{_tables[0].Name}: expected a column with the paths of the images in {_archives[0].Name}, found none. Set that column's kind to image (--column NAME=image), or import the images without this file."
        );
    }

    public void Dispose() => _archives.ForEach(archive => archive.Dispose());

    // In a dataset with one image per row, 'images' and 'masks' are classes.
    private IRowSource OpenFolders(DatasetImportRequest request) =>
        request.AppendTo?.Schema.Count(column => column.Kind is ColumnKind.ImageFile) is not 1
        && MaskLayout.Find(_archives) is { } layout
            ? new MaskFolderSource(request, layout, images, options)
            : new ImageFolderSource(request, _archives, images, options);

    private static byte? SplitOf(string metadataPath) =>
        metadataPath.Split('/') is [.., var folder, _] && FolderLayout.IsSplitName(folder)
            ? DatasetSplits.OfFileName(folder)
            : null;

    private static Dictionary<string, byte> FindSplits(DatasetImportRequest request)
    {
        var splits = request
            .Files.Where(file => request.Splits.Column is null && SplitOf(file.Name) is not null)
            .ToDictionary(file => file.Name, file => SplitOf(file.Name)!.Value);
        return splits
            .Where(split =>
                split.Value != DatasetSplits.Train
                || GivenSplit.KeepsTrainFolder(request, splits.Values)
            )
            .ToDictionary();
    }

    private List<DatasetSourceFile> FindTables(DatasetImportRequest request)
    {
        List<DatasetSourceFile> tables = [];
        foreach (var file in request.Files)
        {
            if (ImageArchive.Open(file, options) is { } archive)
                _archives.Add(archive);
            else
                tables.Add(file);
        }
        if (tables.Count > 0)
            return tables;

        foreach (var archive in _archives)
        foreach (
            var file in archive.Files.Where(file =>
                Path.GetFileName(file.Path) is "metadata.csv" or "metadata.jsonl"
                && !ImageNames.IsHiddenOrSystem(file.Path)
            )
        )
        {
            var path = Path.Combine(directory, $"{tables.Count}.table");
            file.Extract(path);
            if (MentionsFileNames(path))
                tables.Add(
                    new DatasetSourceFile(
                        _archives.Count > 1 ? $"{archive.Folder}/{file.Path}" : file.Path,
                        path
                    )
                );
        }
        if (
            tables.CountBy(table => table.Name).FirstOrDefault(name => name.Value > 1).Key is
            { } repeated
        )
            throw new InvalidInputException(
                $"'{repeated}' was uploaded twice. Give the folders different names."
            );
        _isMetadata = tables.Count > 0;
        return [.. tables.OrderBy(table => SplitOf(table.Name))];
    }

    // Other tools also write files named metadata.csv. Those are reported as skipped.
    private bool MentionsFileNames(string path)
    {
        using var reader = new StreamReader(path);
        var start = new char[Math.Min(reader.BaseStream.Length, options.MaxTextLength)];
        return start
            .AsSpan(0, reader.ReadBlock(start))
            .Contains(ImagePathSource.MetadataColumn, StringComparison.Ordinal);
    }

    private HashSet<string> FindDeclaredColumns(DatasetImportRequest request) =>
        [
            .. request
                .ColumnKinds.Where(kind => kind.Value is ColumnKind.Image or ColumnKind.ImageFile)
                .Select(kind => kind.Key),
            .. (request.AppendTo?.Schema ?? [])
                .Where(column => column.Kind is ColumnKind.ImageFile)
                .Select(column => column.Name),
            .. _isMetadata ? [ImagePathSource.MetadataColumn] : Array.Empty<string>(),
        ];

    private HashSet<string> DetectColumns(
        DatasetImportRequest request,
        bool isWhole,
        CancellationToken cancellationToken
    )
    {
        using var table = RowSources.Open(request, options, isWhole, images: null);
        var batch = table.ReadBatches(cancellationToken).FirstOrDefault();
        return
        [
            .. table
                .Schema.Where(
                    (column, i) =>
                        !request.ColumnKinds.ContainsKey(column.Name)
                        && batch?.Columns[i].Texts?.Take(batch.Rows).OfType<string>().ToList()
                            is { } values
                        && 2 * values.Count(ImageNames.IsImagePath) > values.Count
                )
                .Select(column => column.Name),
        ];
    }
}
