using System.IO.Enumeration;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>A folder on the silo's disk, or one that a client uploaded as a ZIP file.</summary>
internal sealed class LocalFolder : IFolder
{
    private readonly List<BucketObject> _listing;
    private readonly Func<string, string> _fetch;

    private LocalFolder(string name, IEnumerable<BucketObject> listing, Func<string, string> fetch)
    {
        Name = name;
        _listing = [.. listing.OrderBy(listed => listed.Key, StringComparer.Ordinal)];
        _fetch = fetch;
    }

    public string Name { get; }

    /// <param name="directory">Receives the extracted files.</param>
    public static LocalFolder Of(ImageArchive archive, string directory)
    {
        var wrapper = FindWrapper(archive);
        Dictionary<string, ArchivedFile> files = [];
        foreach (var file in archive.Files)
        {
            if (
                file.Path.StartsWith(wrapper, StringComparison.Ordinal)
                && !files.TryAdd(file.Path[wrapper.Length..], file)
            )
                throw new InvalidInputException($"{archive.Name}: '{file.Path}' appears twice.");
        }

        return new LocalFolder(
            archive.Name,
            files.Select(file => new BucketObject(file.Key, file.Value.Entry.Length, ETag: "")),
            key =>
            {
                var path = Path.Combine(directory, Path.GetRandomFileName());
                files[key].Extract(path);
                return path;
            }
        );
    }

    public static LocalFolder Of(DatasetSourceFile folder, DataOptions limits)
    {
        var entries = new FileSystemEnumerable<FileSystemInfo>(
            folder.Path,
            (ref entry) => entry.ToFileSystemInfo(),
            new EnumerationOptions
            {
                RecurseSubdirectories = true,
                AttributesToSkip = FileAttributes.None,
                IgnoreInaccessible = false,
            }
        );
        List<BucketObject> listing = [];
        foreach (var entry in entries)
        {
            var key = ImageNames.Normalize(Path.GetRelativePath(folder.Path, entry.FullName));
            // A link could lead out of the folders that the caller may read.
            if (entry.LinkTarget is not null)
                throw new InvalidInputException(
                    $"{folder.Name}: '{key}' is a symbolic link, which is not followed inside a folder. Pass the files themselves, or upload the folder."
                );
            if (entry is FileInfo file)
                listing.Add(new BucketObject(key, file.Length, ETag: ""));
            if (listing.Count > limits.MaxArchiveFiles)
                throw new InvalidInputException(
                    Invariant(
                        $"{folder.Name}: expected at most {limits.MaxArchiveFiles:N0} files (Data:{nameof(limits.MaxArchiveFiles)}), got more. Import a subfolder."
                    )
                );
        }
        return new LocalFolder(folder.Name, listing, key => Path.Combine(folder.Path, key));
    }

    public Task<List<BucketObject>> ListAsync(string prefix, CancellationToken cancellationToken) =>
        Task.FromResult(
            _listing.FindAll(listed => listed.Key.StartsWith(prefix, StringComparison.Ordinal))
        );

    public Task<string[]> FetchAsync(
        IReadOnlyList<BucketObject> files,
        CancellationToken cancellationToken
    ) =>
        DedicatedThread.RunAsync(
            () =>
                files
                    .Select(file =>
                    {
                        cancellationToken.ThrowIfCancellationRequested();
                        return _fetch(file.Key);
                    })
                    .ToArray(),
            cancellationToken
        );

    // Archivers put a table's own folder into the ZIP file.
    private static string FindWrapper(ImageArchive archive)
    {
        var visible = archive.Files.Where(file => !ImageNames.IsHiddenOrSystem(file.Path)).ToList();
        var table = visible
            .Select(file => LakePaths.FindTable(file.Path)?.Folder)
            .FirstOrDefault(folder => folder is not null);
        return
            table is not null
            && visible.TrueForAll(file => file.Path.StartsWith(table, StringComparison.Ordinal))
            ? table
            : "";
    }
}
