using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes.Delta;
using OrleansMl.Data.Datasets.Partitions;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Replaces the folders and ZIP files of an import that hold tables by their files, each of which can then be read alone.</summary>
internal sealed class TableFolders(DataOptions limits) : IDisposable
{
    private readonly List<string> _notes = [];
    private ImportDirectory? _directory;
    private long? _tableVersion;

    /// <summary>Deletes the extracted files.</summary>
    public void Dispose() => _directory?.Dispose();

    /// <summary>Returns the request with files only.</summary>
    public async Task<DatasetImportRequest> ExpandAsync(
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.Files.All(file => file.IsObjectKey || file.IsInFolder))
            return request;

        List<(DatasetSourceFile Given, List<DatasetSourceFile>? Files)> inputs = [];
        foreach (var given in request.Files)
            inputs.Add((given, await ExpandAsync(given, request, cancellationToken)));

        var outer = new OuterPartitions(
            request,
            [
                .. inputs
                    .Where(input => input.Files is not [{ Delta: not null }, ..])
                    .Select(input => input.Given.Name + (input.Files is null ? "" : "/")),
            ]
        );
        _notes.AddRange(outer.Notes);
        return request with
        {
            Files =
            [
                .. inputs.SelectMany(input =>
                    input.Files?.Select(file => Rename(file, input.Given))
                    ??
                    [
                        input.Given with
                        {
                            Name = outer.Apply(input.Given.Name),
                            IsInFolder = outer.AddsColumns,
                        },
                    ]
                ),
            ],
        };

        DatasetSourceFile Rename(DatasetSourceFile file, DatasetSourceFile folder) =>
            inputs.Count == 1 && !outer.AddsColumns
                ? file
                : file with
                {
                    Name = outer.Apply(folder.Name + '/') + file.Name,
                };
    }

    /// <summary>Adds what was found in the folders to the import's result.</summary>
    public DatasetImportResult Describe(DatasetImportResult result, DatasetImportRequest original)
    {
        var names = original.Files.Select(file => Path.GetFileName(file.Name));
        var source = string.Join(", ", names);
        return original.Files.All(file => file.IsObjectKey)
            ? result
            : result with
            {
                Source = _tableVersion is { } version
                    ? Invariant($"{source}, version {version}")
                    : source,
                TableVersion = _tableVersion,
                Reading =
                [
                    .. original.PersonalData.ProtectsAny
                        ? _notes.Select(PersonalText.Redact)
                        : _notes,
                    .. result.Reading,
                ],
            };
    }

    private static bool HoldsTables(ImageArchive archive, DatasetImportRequest request)
    {
        var visible = archive.Files.Where(file => !ImageNames.IsHiddenOrSystem(file.Path)).ToList();
        if (archive.Files.Any(file => LakePaths.FindTable(file.Path) is not null))
            return true;
        if (
            request.ColumnKinds.Values.Any(kind => kind is ColumnKind.Image or ColumnKind.ImageFile)
        )
            return false;

        var parquet = visible.Count(file => FolderFiles.FormatOf(file.Path) is "parquet");
        var images = visible.Where(file =>
            FolderFiles.FormatOf(file.Path) is null && file.IsImage()
        );
        return !images.Skip(Math.Max(0, parquet - 1)).Any()
            && visible.Exists(file =>
                new BucketObject(file.Path, file.Entry.Length, ETag: "") is var listed
                && FolderFiles.IsTable(listed, request.Format)
                && !FolderFiles.IsImageMetadata(listed)
                && (
                    FolderFiles.FormatOf(file.Path) is not null
                    || file.Path.Split('/').SkipLast(1).Any(LakePaths.IsPartitionFolder)
                    || LakePaths.IsPartitionFolder(Path.GetFileName(archive.Name))
                )
            );
    }

    /// <summary>Returns null for a file that is imported as it is.</summary>
    private async Task<List<DatasetSourceFile>?> ExpandAsync(
        DatasetSourceFile given,
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        if (Directory.Exists(given.Path))
            return await ReadAsync(
                await DedicatedThread.RunAsync(
                    () => LocalFolder.Of(given, limits),
                    cancellationToken
                ),
                request,
                cancellationToken
            );
        if (!File.Exists(given.Path) || !ImageArchive.HasSignature(given.Path))
            return null;

        using var archive = await DedicatedThread.RunAsync(
            () => ImageArchive.Open(given, limits),
            cancellationToken
        );
        if (
            archive is null
            || !await DedicatedThread.RunAsync(
                () => HoldsTables(archive, request),
                cancellationToken
            )
        )
            return null;

        _directory ??= new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        return await ReadAsync(
            LocalFolder.Of(archive, _directory.Path),
            request,
            cancellationToken
        );
    }

    private async Task<List<DatasetSourceFile>> ReadAsync(
        LocalFolder folder,
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        if (await DeltaTable.OpenAsync(folder, cancellationToken) is { } table)
        {
            if (request.Files.Count > 1)
                throw new InvalidInputException(
                    $"'{folder.Name}' is a Delta Lake table, which must be imported alone. Append the other files afterwards."
                );

            _tableVersion = table.Version;
            _notes.AddRange(table.Notes);
            return await table.FetchAsync(table.RequireFiles(), limits, cancellationToken);
        }

        var listing = await folder.ListAsync("", cancellationToken);
        FolderFiles.RequirePlain(folder.Name, listing);
        var tables = listing.FindAll(listed => FolderFiles.IsTable(listed, request.Format));
        if (tables.Count == 0)
            throw new InvalidInputException(
                $"{folder.Name}: expected table files in the folder, got none. A folder of images must be uploaded."
            );
        if (listing.Except(tables).Select(listed => listed.Key).ToList() is [_, ..] skipped)
            _notes.Add(
                $"skipped {Plurals.Count(skipped.Count, "file that is", "files that are")} hidden, empty or of another format: {ImageNames.List(skipped)}"
            );

        var paths = await folder.FetchAsync(tables, cancellationToken);
        return
        [
            .. tables.Zip(paths, (listed, path) =>
                new DatasetSourceFile(listed.Key, path) { IsInFolder = true }
            ),
        ];
    }
}
