using System.IO.Compression;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Client.Datasets;

/// <summary>The files to upload for an import. Folders, and the images that tables refer to, are packed into temporary ZIP files.</summary>
internal sealed class ImportFiles : IDisposable
{
    private const int MaxDepth = 32;

    // The same images must give the same archive, so that a repeated import is recognized.
    private static readonly DateTimeOffset EntryTime = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private DirectoryInfo? _temporary;

    /// <summary>The name and local path of each file.</summary>
    public List<(string Name, string Path)> Files { get; } = [];

    public static bool DeclaresImages(DatasetImportOptions? options) =>
        options?.ColumnKinds?.Values.Any(kind => kind is ColumnKind.Image or ColumnKind.ImageFile)
            is true;

    /// <summary>Adds files and folders.</summary>
    /// <param name="paths">The files and folders.</param>
    /// <param name="hasImagePaths">Whether to add the images that the tables refer to, unless a folder or ZIP file supplies them.</param>
    /// <param name="cancellationToken">Cancels the packing.</param>
    public async Task AddAsync(
        IReadOnlyList<string> paths,
        bool hasImagePaths,
        CancellationToken cancellationToken
    )
    {
        foreach (var path in paths)
        {
            if (!Path.Exists(path))
                throw new FileNotFoundException($"'{path}' is not a file or folder.", path);

            // The cluster cannot see the folders around an upload.
            LakePaths.RequireOutsideTables(path);
            var name = LakePaths.KeepPartitionFolders(
                Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))
            );
            if (Directory.Exists(path))
                await PackAsync(name, List(path, "", 0), cancellationToken);
            else
                Files.Add((name, path));
        }
        if (!hasImagePaths || !paths.All(ImagePaths.IsTextTable))
            return;

        // Different files under one name are both packed, so that the server reports the ambiguity.
        var images = paths
            .SelectMany(table => ImagePaths.Find(table, File.ReadLines(table)))
            .Distinct()
            .ToList();
        if (images.Count > 0)
            await PackAsync(
                "referenced images",
                images.Select(image => (image.Name, (string?)image.Path)),
                cancellationToken
            );
    }

    /// <summary>Packs a folder, an image, or a table with its images into one archive, and returns the archive's path.</summary>
    public async Task<string> PackForScoringAsync(string path, CancellationToken cancellationToken)
    {
        IEnumerable<(string, string?)> entries =
            Directory.Exists(path) ? List(path, "", 0)
            : !ImagePaths.IsTextTable(path) ? [(Path.GetFileName(path), path)]
            : [("metadata.csv", path), .. ImagePaths.Find(path, File.ReadLines(path)).Distinct()];
        await PackAsync(Path.GetFileName(path), entries, cancellationToken);
        return Files[^1].Path;
    }

    public void Dispose() => _temporary?.Delete(recursive: true);

    // Hidden files and folders such as .git are listed without their content, so that the import can report them.
    private static IEnumerable<(string Name, string? Path)> List(
        string folder,
        string prefix,
        int depth
    )
    {
        if (depth > MaxDepth)
            throw new IOException(
                $"'{folder}' is more than {MaxDepth} folders deep. Check for a symbolic link to a parent folder."
            );

        return Directory
            .GetFileSystemEntries(folder)
            .Order(StringComparer.Ordinal)
            .SelectMany(path =>
            {
                var name = Path.GetFileName(path);
                if (name.StartsWith('.'))
                    return [(prefix + name, null)];
                return Directory.Exists(path)
                    ? List(path, $"{prefix}{name}/", depth + 1)
                    : [(prefix + name, path)];
            });
    }

    private async Task PackAsync(
        string archive,
        IEnumerable<(string Name, string? Path)> entries,
        CancellationToken cancellationToken
    )
    {
        // Listed first, because the temporary folder can be inside the imported one.
        var files = entries.ToList();
        _temporary ??= Directory.CreateTempSubdirectory("oml-upload-");
        Files.Add((archive, Path.Combine(_temporary.FullName, $"{Files.Count}.zip")));
        await Task.Run(() => Pack(Files[^1].Path, files, cancellationToken), cancellationToken);
    }

    private static void Pack(
        string target,
        List<(string Name, string? Path)> files,
        CancellationToken cancellationToken
    )
    {
        using var zip = ZipFile.Open(target, ZipArchiveMode.Create);
        foreach (var (name, path) in files)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var entry = zip.CreateEntry(name, CompressionLevel.NoCompression);
            entry.LastWriteTime = EntryTime;
            using var output = entry.Open();
            // Pipes and devices have no length, and reading them could block.
            if (
                path is null
                || new FileInfo(
                    File.ResolveLinkTarget(
                        Path.GetFullPath(path),
                        returnFinalTarget: true
                    )?.FullName
                        ?? path
                )
                    is { Exists: true, Length: 0 }
            )
                continue;
            using var input = File.OpenRead(path);
            input.CopyTo(output);
        }
    }
}
