namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>Recognizes the tables and partition folders of data lakes in paths. Clients and silos share these rules.</summary>
internal static class LakePaths
{
    /// <summary>The name of the only table format that can be imported.</summary>
    public const string Delta = "Delta Lake";

    /// <summary>The maximum length of an uploaded file's name with its partition folders.</summary>
    public const int MaxPathLength = 1_024;

    private const int MaxLinks = 8;

    /// <summary>The subfolders in which Delta Lake, Hudi and Iceberg describe a table.</summary>
    public static IReadOnlyList<string> MetadataFolders { get; } =
    ["_delta_log", ".hoodie", "metadata"];

    /// <summary>If a file describes a table, returns the table's format and its folder, which is empty or ends with a slash.</summary>
    /// <param name="key">A relative path with forward slashes.</param>
    public static (string Folder, string Format)? FindTable(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var parts = key.Split('/');
        for (var depth = 0; depth < parts.Length; depth++)
        {
            var format = parts.AsSpan(depth) switch
            {
                ["_delta_log", _, ..] => Delta,
                [".hoodie", ..] => "Hudi",
                ["metadata", var name] when IsIcebergMetadata(name) => "Iceberg",
                _ => null,
            };
            if (format is not null)
                return (string.Concat(parts[..depth].Select(part => part + '/')), format);
        }
        return null;
    }

    /// <summary>Creates the error for a path whose files cannot be read without their table's metadata.</summary>
    public static InvalidInputException Reject(string path, string table, string format) =>
        new(
            $"'{path}' has files of the {format} table '{table}', which include deleted and outdated rows. "
                + (
                    format is Delta
                        ? $"Import the table's own folder, '{table}'."
                        : $"{format} tables are not supported. Export the table as plain Parquet, and import that."
                )
        );

    /// <summary>Rejects a local file or folder that is inside a table, or is a table that cannot be imported.</summary>
    /// <exception cref="InvalidInputException">The message names the table and its format.</exception>
    public static void RequireOutsideTables(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (FindFormat(full) is { } format and not Delta)
            throw Reject(path, full, format);

        RequireOutsideTables(path, full, MaxLinks);
    }

    /// <summary>Returns a path's last segment with the <c>name=value</c> folders directly above it, joined by slashes.</summary>
    public static string KeepPartitionFolders(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        var parts = path.Split('/', '\\');
        var folders = parts.SkipLast(1).Reverse().TakeWhile(IsPartitionFolder).Count();
        return string.Join('/', parts[^(folders + 1)..]);
    }

    /// <summary>Returns whether a folder's name has the form <c>name=value</c>.</summary>
    public static bool IsPartitionFolder(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.IndexOf('=', StringComparison.Ordinal) > 0;
    }

    private static void RequireOutsideTables(string path, string full, int linksLeft)
    {
        for (var place = full; Path.GetDirectoryName(place) is { } parent; place = parent)
        {
            if (FindFormat(parent) is { } format)
                throw Reject(path, parent, format);
            if (linksLeft > 0 && new FileInfo(place).LinkTarget is { } link)
                RequireOutsideTables(
                    path,
                    Path.TrimEndingDirectorySeparator(Path.GetFullPath(link, parent)),
                    linksLeft - 1
                );
        }
    }

    private static string? FindFormat(string folder) =>
        MetadataFolders
            .Where(name => Directory.Exists(Path.Combine(folder, name)))
            .SelectMany(name =>
                Directory
                    .EnumerateFiles(Path.Combine(folder, name), "*", new EnumerationOptions())
                    .Select(file => FindTable($"{name}/{Path.GetFileName(file)}")?.Format)
            )
            .FirstOrDefault(format => format is not null);

    private static bool IsIcebergMetadata(string name) =>
        name.EndsWith(".metadata.json", StringComparison.Ordinal)
        || name.EndsWith(".metadata.json.gz", StringComparison.Ordinal)
        || name.EndsWith("-m0.avro", StringComparison.Ordinal);
}
