using System.IO.Compression;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Workbooks;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>An open ZIP file of images whose limits have been checked. Clients upload a folder as such a file.</summary>
internal sealed class ImageArchive : IDisposable
{
    private const long AlwaysAllowedBytes = 64L << 20;

    private readonly ZipArchive _zip;

    private ImageArchive(string name, ZipArchive zip)
    {
        Name = name;
        _zip = zip;
        Files =
        [
            .. zip
                .Entries.Where(entry => entry.FullName is not [.., '/' or '\\'])
                .Select(entry => new ArchivedFile(ImageNames.Normalize(entry.FullName), entry))
                .OrderBy(file => file.Path, StringComparer.Ordinal),
        ];
    }

    public string Name { get; }

    /// <inheritdoc cref="DatasetSourceFile.ImportedFolders"/>
    public IReadOnlyList<string> ImportedFolders { get; private init; } = [];

    /// <summary>The name without <c>.zip</c>.</summary>
    public string Folder =>
        Name.EndsWith(".zip", StringComparison.OrdinalIgnoreCase) ? Name[..^4] : Name;

    /// <summary>All files, ordered by path.</summary>
    public IReadOnlyList<ArchivedFile> Files { get; }

    /// <summary>Opens a file, or returns null if it is not a ZIP archive or is an office document.</summary>
    /// <exception cref="InvalidInputException">The archive is encrypted or exceeds a limit.</exception>
    public static ImageArchive? Open(DatasetSourceFile file, DataOptions limits)
    {
        ZipArchive? zip = null;
        try
        {
            if (!HasSignature(file.Path))
                return null;
            zip = ZipFile.OpenRead(file.Path);
            if (zip.Entries.Any(entry => OfficeFiles.IsDocumentPart(entry.FullName)))
                return null;

            var archive = new ImageArchive(file.Name, zip)
            {
                ImportedFolders = file.ImportedFolders,
            };
            archive.Check(new FileInfo(file.Path).Length, limits);
            zip = null;
            return archive;
        }
        catch (InvalidDataException)
        {
            // The format detection of tables reports damaged archives, because they may be workbooks.
            return null;
        }
        finally
        {
            zip?.Dispose();
        }
    }

    public void Dispose() => _zip.Dispose();

    public static bool HasSignature(string path)
    {
        using var file = File.OpenRead(path);
        Span<byte> first = stackalloc byte[4];
        var count = file.ReadAtLeast(first, first.Length, throwOnEndOfStream: false);
        return first[..count] is [0x50, 0x4B, 3, 4] or [0x50, 0x4B, 5, 6];
    }

    private void Check(long bytes, DataOptions limits)
    {
        if (Files.Count > limits.MaxArchiveFiles)
            throw new InvalidInputException(
                Invariant(
                    $"{Name}: expected at most {limits.MaxArchiveFiles:N0} files (Data:{nameof(limits.MaxArchiveFiles)}), got {Files.Count:N0}. Import some of them, and append the others."
                )
            );
        if (Files.Any(file => file.Entry.IsEncrypted))
            throw new InvalidInputException(
                $"{Name}: the archive is password-protected. Unpack it, and import the folder."
            );

        var expanded = Files.Sum(file => (double)unchecked((ulong)file.Entry.Length));
        if (expanded > Math.Max(AlwaysAllowedBytes, (double)bytes * limits.MaxArchiveExpansion))
            throw new InvalidInputException(
                Invariant(
                    $"{Name}: the archive expands from {bytes:N0} to {expanded:N0} bytes, but the limit is {limits.MaxArchiveExpansion} times its size (Data:{nameof(limits.MaxArchiveExpansion)}). Unpack it, and import the folder."
                )
            );
    }
}
