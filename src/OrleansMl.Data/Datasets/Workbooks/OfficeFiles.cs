using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>Distinguishes office document formats, most of which are ZIP archives.</summary>
internal static class OfficeFiles
{
    private const string SaveAsWorkbook =
        "open it in a spreadsheet program and save it as an Excel workbook (.xlsx) or CSV";

    /// <summary>Whether an archive is an Excel workbook that can be read.</summary>
    public static bool IsWorkbook(string path) =>
        Names(path)
            .Any(n =>
                n.StartsWith("xl/workbook", StringComparison.OrdinalIgnoreCase)
                && n.EndsWith(".xml", StringComparison.OrdinalIgnoreCase)
            );

    /// <summary>Returns whether an entry shows that its archive is an office document.</summary>
    public static bool IsDocumentPart(string name) =>
        name is "[Content_Types].xml" or "mimetype" or "word/document.xml"
        || name.StartsWith("xl/workbook", StringComparison.OrdinalIgnoreCase)
        || name.EndsWith(".iwa", StringComparison.Ordinal);

    /// <summary>Returns another office document's format and a remedy; null if the file is not one.</summary>
    public static (string What, string Remedy)? Find(
        DatasetSourceFile file,
        ReadOnlySpan<byte> first
    )
    {
        if (first.StartsWith<byte>([0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1]))
            return OfCompound(file.Path);
        if (!first.StartsWith("PK\u0003\u0004"u8))
            return null;
        if (first.IndexOf("opendocument.spreadsheet"u8) >= 0)
            return ("an OpenDocument spreadsheet (.ods)", SaveAsWorkbook);
        var names = Names(file.Path);
        return names.Contains("xl/workbook.bin")
                ? ("a binary Excel workbook (.xlsb)", SaveAsWorkbook)
            : names.Any(n => n.EndsWith(".iwa", StringComparison.Ordinal))
                ? (
                    "an Apple Numbers, Pages or Keynote document",
                    "export its table as an Excel workbook or CSV"
                )
            : names.Contains("[Content_Types].xml")
                ? ("an Office document without a workbook", "save its table as CSV")
            : names.Count > 0 ? ("a ZIP archive", "unpack it first")
            : ("a damaged ZIP archive or workbook", "download or save it again");
    }

    // The legacy compound file format lists its stream names in UTF-16, in a directory that the header points to.
    private static (string, string) OfCompound(string path)
    {
        using var file = File.OpenRead(path);
        Span<byte> header = stackalloc byte[512];
        var directory = new byte[4096];
        if (file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length)
        {
            var sector = 1L << Math.Min((int)header[30], 12);
            file.Position = (BinaryPrimitives.ReadUInt32LittleEndian(header[48..]) + 1) * sector;
            directory = directory[
                ..file.ReadAtLeast(directory, directory.Length, throwOnEndOfStream: false)
            ];
        }
        var names = Encoding.Unicode.GetString(directory);
        return names.Contains("EncryptedPackage", StringComparison.Ordinal)
                ? (
                    "a password-protected Office document",
                    "open it, remove the password, and save it again"
                )
            : names.Contains("Workbook", StringComparison.Ordinal)
            || names.Contains("Book", StringComparison.Ordinal)
                ? ("a legacy Excel workbook (.xls)", SaveAsWorkbook)
            : ("a legacy Office document", "save its table as an Excel workbook (.xlsx) or CSV");
    }

    private static HashSet<string> Names(string path)
    {
        try
        {
            using var archive = ZipFile.OpenRead(path);
            return [.. archive.Entries.Select(e => e.FullName)];
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }
}
