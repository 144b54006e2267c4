using System.IO.Compression;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>
/// The stored form of uploaded code: a ZIP file with sorted entries and no timestamps, so that its hash depends on the files alone.
/// Its comment marks it as code, which keeps a task from naming the hash of another project's model or dataset.
/// </summary>
public static partial class CodeArchive
{
    /// <summary>The maximum number of files.</summary>
    public const int MaxFiles = 10_000;

    /// <summary>The maximum length of a file's path.</summary>
    public const int MaxPathLength = 250;

    private const string Prefix = "sha256:";
    private const string Marker = "oml-code-1";

    // Unix modes, in the upper half of an entry's attributes.
    private const int TypeBits = 0xF000;
    private const int SymbolicLink = 0xA000;
    private const int OwnerMayExecute = 0x40;
    private const int PlainFile = 0x81A4;
    private const int ExecutableFile = 0x81ED;

    private static readonly DateTimeOffset Timestamp = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns the ID by which documents name an archive.</summary>
    public static string IdOf(ArtifactId archive) => Prefix + archive.Hex;

    /// <summary>Lists the archives that a text names.</summary>
    public static IReadOnlyList<ArtifactId> FindIds(string text) =>
        [
            .. Id()
                .Matches(text)
                .Select(id => ArtifactId.Parse(id.Value[Prefix.Length..]))
                .Distinct(),
        ];

    /// <summary>Writes the archive of a single file.</summary>
    /// <exception cref="InvalidInputException">The name is not a relative path.</exception>
    public static void WriteFile(string name, ReadOnlySpan<byte> content, Stream target)
    {
        RequirePath(name, "name");
        using var archive = Create(target);
        using var entry = Add(archive, name, PlainFile);
        entry.Write(content);
    }

    /// <summary>Rewrites any ZIP file as an archive, and returns the number and total size of its files.</summary>
    /// <exception cref="InvalidInputException">The file is damaged or too large, or has an entry that is not a regular file inside the folder.</exception>
    public static (int Files, long Bytes) WriteZip(Stream zip, long maxBytes, Stream target)
    {
        try
        {
            using var source = new ZipArchive(zip, ZipArchiveMode.Read, leaveOpen: true);
            var files = ListFiles(source, maxBytes);

            using var archive = Create(target);
            foreach (var file in files)
            {
                var isExecutable = ((file.ExternalAttributes >> 16) & OwnerMayExecute) != 0;
                using var content = file.Open();
                using var entry = Add(
                    archive,
                    PathOf(file),
                    isExecutable ? ExecutableFile : PlainFile
                );
                content.CopyTo(entry);
                if (entry.Position > maxBytes)
                    throw new InvalidDataException(
                        $"'{file.FullName}' is larger than its header states."
                    );
            }
            return (files.Count, files.Sum(file => file.Length));
        }
        catch (Exception error) when (error is InvalidDataException or NotSupportedException)
        {
            throw new InvalidInputException(
                $"Expected a ZIP file. To upload a single file instead, pass its file name in the query parameter 'name'. {error.Message}",
                error
            );
        }
    }

    /// <summary>Opens an archive; returns null if the stream holds anything else.</summary>
    public static ZipArchive? Open(Stream stream)
    {
        ZipArchive? archive = null;
        try
        {
            archive = new ZipArchive(stream, ZipArchiveMode.Read);
            if (archive.Comment == Marker && archive.Entries.Count > 0)
                return archive;
        }
        catch (InvalidDataException)
        {
            stream.Dispose();
        }

        archive?.Dispose();
        return null;
    }

    /// <summary>Requires a path that stays inside the code's folder.</summary>
    /// <exception cref="InvalidInputException">The path is absolute, leaves the folder or is too long.</exception>
    public static void RequirePath(string path, string key)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (
            path.Length > MaxPathLength
            || path.Any(c => char.IsControl(c) || c == '\\')
            || path.Split('/').Any(segment => segment is "" or "." or "..")
        )
            throw new InvalidInputException(
                $"{key}: expected a relative path such as src/train.py, got '{path[..Math.Min(path.Length, MaxPathLength)]}'. The path can have at most {MaxPathLength} characters and cannot contain '.' or '..' segments."
            );
    }

    private static List<ZipArchiveEntry> ListFiles(ZipArchive source, long maxBytes)
    {
        var files = source
            .Entries.Where(entry => !entry.FullName.EndsWith('/'))
            .OrderBy(PathOf, StringComparer.Ordinal)
            .ToList();
        if (files.Count is 0 or > MaxFiles)
            throw new InvalidInputException(
                $"code: expected 1 to {MaxFiles:#,0} files, got {files.Count:#,0}."
            );
        if (files.Sum(file => (double)file.Length) > maxBytes)
            throw new InvalidInputException(
                $"code: the unpacked files exceed {ByteSize.Format(maxBytes)} (Gateway:MaxCodeBytes). Import data as a dataset instead of uploading it with the code."
            );

        HashSet<string> paths = [];
        foreach (var file in files)
        {
            var path = PathOf(file);
            RequirePath(path, "code");
            if (((file.ExternalAttributes >> 16) & TypeBits) == SymbolicLink)
                throw new InvalidInputException(
                    $"code: '{path}' is a symbolic link; upload the file itself."
                );

            var isBelowFile = path.Index()
                .Any(c => c.Item == '/' && paths.Contains(path[..c.Index]));
            if (isBelowFile || !paths.Add(path))
                throw new InvalidInputException(
                    $"code: the path '{path}' conflicts with another file in the archive. Paths must be unique, and a file cannot also be a folder."
                );
        }
        return files;
    }

    private static string PathOf(ZipArchiveEntry entry) =>
        entry.FullName.StartsWith("./", StringComparison.Ordinal)
            ? entry.FullName[2..]
            : entry.FullName;

    private static ZipArchive Create(Stream target) =>
        new(target, ZipArchiveMode.Create, leaveOpen: true) { Comment = Marker };

    private static Stream Add(ZipArchive archive, string path, int mode)
    {
        var entry = archive.CreateEntry(path, CompressionLevel.NoCompression);
        entry.LastWriteTime = Timestamp;
        entry.ExternalAttributes = mode << 16;
        return entry.Open();
    }

    [GeneratedRegex("sha256:[0-9a-f]{64}")]
    private static partial Regex Id();
}
