using System.Text.RegularExpressions;

namespace OrleansMl.Client.Datasets;

/// <summary>
/// Finds the local image files that a text table mentions. Only the server parses tables, so this looks at every field that ends with an
/// image extension. The server reports the paths that it cannot match.
/// </summary>
internal static partial class ImagePaths
{
    /// <summary>Returns each path as the table spells it, with the file that it names relative to the table's folder.</summary>
    public static IEnumerable<(string Name, string Path)> Find(
        string table,
        IEnumerable<string> lines
    )
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(table))!;
        var isJson = Path.GetExtension(table).Contains("json", StringComparison.OrdinalIgnoreCase);
        return lines
            .SelectMany(line => isJson ? JsonStrings(line) : Fields(line))
            .Select(field => field.Trim())
            .Where(field => ImageExtension().IsMatch(field))
            .Select(field => string.Join('/', field.Split('/', '\\').Where(part => part != ".")))
            // Probing a UNC path would make Windows connect to the host that the table names.
            .Where(name => !name.StartsWith("//", StringComparison.Ordinal))
            .Select(name => (Name: name, Path: Path.Combine(folder, name)))
            .Where(file => File.Exists(file.Path));
    }

    public static bool HasImageExtension(string path) => ImageExtension().IsMatch(path);

    public static bool IsTextTable(string path) =>
        Path.GetExtension(path).ToLowerInvariant()
            is ".csv"
                or ".tsv"
                or ".txt"
                or ".json"
                or ".jsonl"
                or ".ndjson"
        && File.Exists(path);

    /// <summary>Returns whether the beginning of a table mentions an existing image file.</summary>
    public static bool AreMentionedIn(string path)
    {
        if (!IsTextTable(path))
            return false;
        using var reader = new StreamReader(path);
        var start = new char[16 << 10];
        return Find(path, new string(start, 0, reader.ReadBlock(start)).Split('\n')).Any();
    }

    private static IEnumerable<string> Fields(string line) =>
        "\",;\t|".SelectMany(separator => line.Split(separator));

    private static IEnumerable<string> JsonStrings(string line) =>
        JsonString().Matches(line).Select(match => Regex.Unescape(match.Value[1..^1]));

    [GeneratedRegex(
        @"\.(?:jpe?g|jfif|png|webp|hei[cf]|avif|gif|bmp|tiff?|jxl)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex ImageExtension();

    [GeneratedRegex(@"""(?>[^""\\]+|\\[""\\/bfnrt]|\\u[0-9a-fA-F]{4})*""")]
    private static partial Regex JsonString();
}
