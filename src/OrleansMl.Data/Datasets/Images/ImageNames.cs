using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Classifies the paths in archives and tables.</summary>
internal static class ImageNames
{
    private const int MaxListed = 3;

    // Unsupported formats are included, so that such files cause an error instead of being skipped.
    private static readonly HashSet<string> Extensions = new(
        ".jpg .jpeg .jfif .png .webp .heic .heif .avif .gif .bmp .tif .tiff .jxl".Split(' '),
        StringComparer.OrdinalIgnoreCase
    );

    private static readonly HashSet<string> SystemNames = new(
        ["__MACOSX", "Thumbs.db", "ehthumbs.db", "desktop.ini", "$RECYCLE.BIN", "@eaDir", "Icon\r"],
        StringComparer.OrdinalIgnoreCase
    );

    public static bool HasImageExtension(string path) =>
        Extensions.Contains(Path.GetExtension(path));

    /// <summary>Returns whether a file or one of its folders is hidden, or belongs to an operating system.</summary>
    public static bool IsHiddenOrSystem(string path) =>
        path.Split('/')
            .Any(part => (part.StartsWith('.') && part != "..") || SystemNames.Contains(part));

    /// <summary>Returns a path with forward slashes, and without a root or <c>.</c> segments.</summary>
    public static string Normalize(string path) =>
        string.Join('/', path.Split('/', '\\').Where(part => part is not ("" or ".")));

    /// <summary>Quotes the first few names.</summary>
    public static string List(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(MaxListed).Select(name => $"'{name.TrimEnd()}'"))
        + (names.Count > MaxListed ? ", …" : "");

    /// <summary>Returns a note for each text column that looks like image paths, unless the dataset has images.</summary>
    public static IEnumerable<string> FindPathColumns(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<SplitStatistics> statistics
    ) =>
        statistics[0]
            .Columns.Where(column =>
                column.Values.Count > 0
                && column.Values.All(value => IsImagePath(value.Value))
                && !Core.Datasets.DatasetSchemas.HasImageFiles(schema)
            )
            .Select(column =>
                $"'{column.Column}' was read as text; to import the image files that it names, set its kind to image (--column {column.Column}=image)"
            );

    /// <summary>Returns whether a value looks like the path of an image, as opposed to a URL.</summary>
    public static bool IsImagePath(string value) =>
        HasImageExtension(value) && !value.Contains("://", StringComparison.Ordinal);
}
