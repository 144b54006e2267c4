using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Identifies unsupported file formats and explains how to convert them.</summary>
internal static partial class OtherFormats
{
    private const string SaveAsCsv =
        "open it in the program that created it and save the table as CSV";

    private const string ImportFolder = "to create a dataset of images, import their folder";

    private static readonly (byte[] First, string What, string Remedy)[] Known =
    [
        ([.. "%PDF"u8], "a PDF document", "import its source table as CSV"),
        ([.. "SQLite format 3"u8], "an SQLite database", "export its table as CSV"),
        ([.. "ARROW1"u8], "an Arrow (Feather) file", "save it as Parquet or CSV"),
        ([0xFF, 0xFF, 0xFF, 0xFF], "an Arrow stream", "save it as Parquet or CSV"),
        ([.. "ORC"u8], "an ORC file", "save it as Parquet or CSV"),
        ([.. "Obj\u0001"u8], "an Avro file", "save it as Parquet or CSV"),
        ([0x89, .. "HDF"u8], "an HDF5 file", "save its table as Parquet or CSV"),
        ([0x89, .. "PNG"u8], "a PNG image", ImportFolder),
        ([0xFF, 0xD8, 0xFF], "a JPEG image", ImportFolder),
        ([.. "GIF8"u8], "a GIF image", "import a table instead"),
        ([.. "$FL"u8], "an SPSS file", SaveAsCsv),
        ([.. "RDX"u8], "an R data file", "save it with write.csv"),
        ([.. "X\n\0\0"u8], "an R data file", "save it with write.csv"),
        ([0x80, 0x04, 0x95], "a Python pickle", "save it with to_csv or to_parquet"),
        ([.. "BZh"u8], "a bzip2 archive", "decompress it first, or use gzip instead"),
        ([0xFD, .. "7zXZ"u8], "an xz archive", "decompress it first, or use gzip instead"),
        (
            [0x28, 0xB5, 0x2F, 0xFD],
            "a Zstandard archive",
            "decompress it first, or use gzip instead"
        ),
        ([.. "7z"u8, 0xBC, 0xAF], "a 7-Zip archive", "unpack it first"),
        ([.. "Rar!"u8], "a RAR archive", "unpack it first"),
    ];

    /// <summary>Returns the format and a remedy based on the leading bytes; null if the file may be a text table.</summary>
    public static (string What, string Remedy)? Find(ReadOnlySpan<byte> first)
    {
        foreach (var (start, what, remedy) in Known)
            if (first.StartsWith(start))
                return (what, remedy);
        if (ImageFormats.Detect(first) is "webp")
            return ("a WebP image", ImportFolder);
        if (ImageFormats.DetectUnsupported(first) is ("HEIC" or "AVIF") and var format)
            return (
                $"an image in the {format} format",
                "convert the images to JPEG, PNG or WebP, and import their folder"
            );
        var text = Text(first);
        if (
            LeadingComments().Match(text) is { Success: true } comments
            && IsJson(text[comments.Length..])
        )
            return (
                "JSON after a comment",
                "JSON has no comments, so remove the lines before the first record"
            );
        return text.StartsWith('<') && IsMarkup(text)
            ? ("an HTML or XML document", "save its table as CSV")
            : null;
    }

    /// <summary>Detects a JSON object, or an array of objects, arrays or strings.</summary>
    public static bool IsJson(ReadOnlySpan<byte> first) =>
        // Also as UTF-16, which PowerShell writes.
        IsJson(Text(first).Replace("\0", "", StringComparison.Ordinal));

    private static bool IsJson(string text) =>
        text is ['{' or '[', ..]
        && text[1..].TrimStart() is [var next, ..]
        && (text[0] == '{' ? next is '"' or '}' : next is '{' or '[' or ']' or '"');

    private static string Text(ReadOnlySpan<byte> first) =>
        Encoding
            .Latin1.GetString(first)
            .TrimStart('\u00EF', '\u00BB', '\u00BF', '\u00FE', '\u00FF', ' ', '\t', '\r', '\n');

    private static bool IsMarkup(string text) =>
        text.Length > 1 && (text[1] is '!' or '?' || text.Contains("</", StringComparison.Ordinal));

    [GeneratedRegex(
        @"^(?>((#|//|--)[^\n]*\n|/\*.*?\*/)\s*)+",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        Timeout.Infinite
    )]
    private static partial Regex LeadingComments();
}
