using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Conll;
using OrleansMl.Data.Datasets.Json;
using OrleansMl.Data.Datasets.Parquet;
using OrleansMl.Data.Datasets.SvmLight;
using OrleansMl.Data.Datasets.Workbooks;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Detects file formats from their leading bytes.</summary>
internal static class FileFormats
{
    /// <summary>The number of bytes needed for detection.</summary>
    private const int DetectionBytes = 4_096;

    /// <summary><c>idx</c>, <c>parquet</c>, <c>xlsx</c>, <c>json</c>, <c>conll</c>, <c>svmlight</c>, else <c>csv</c>.</summary>
    /// <exception cref="InvalidInputException">The file has a known but unsupported format; the message names it and a remedy.</exception>
    public static string Of(DatasetSourceFile file)
    {
        var first = Begin(file);
        if (first.Length >= 4 && IdxFile.IsMagic(first.AsSpan(0, 4)))
            return "idx";
        if (IsParquet(file, first))
            return "parquet";
        if (IsWorkbook(file, first))
            return "xlsx";
        if (IsConll(file))
            return "conll";
        if (IsSvmLight(file))
            return "svmlight";
        if (OtherFormats.IsJson(first))
            return "json";
        var other = OfficeFiles.Find(file, first) ?? OtherFormats.Find(first);
        return other is { } known
            ? throw new InvalidInputException(
                $"{file.Name}: expected a CSV, Excel (.xlsx), Parquet or JSON table, or IDX images, got {known.What}; {known.Remedy}."
            )
            : "csv";
    }

    /// <summary>Opens a table in a format other than delimited text; returns null for delimited text.</summary>
    public static IForeignTable? Open(
        DatasetSourceFile file,
        TableOptions options,
        DataOptions limits
    )
    {
        var first = Begin(file);
        if (IsWorkbook(file, first))
            return Integration.Excel.Use(() => new Workbook(file, options.Sheet, limits));
        if (options.Sheet is not null)
            throw new InvalidInputException(
                $"{file.Name}: the sheet option applies only to Excel workbooks. Omit it for this file."
            );
        if (IsParquet(file, first))
            return new ParquetTable(file, limits);
        if (IsConll(file))
            return new ConllTable(file, options, limits);
        if (IsSvmLight(file))
            return new SvmLightTable(file, options, limits);
        return OtherFormats.IsJson(first) ? new JsonTable(file, options, limits) : null;
    }

    private static bool IsParquet(DatasetSourceFile file, ReadOnlySpan<byte> first) =>
        first.StartsWith("PAR1"u8) || ParquetLibrary.HasEncryptedFooter(file.Path, first);

    private static bool IsWorkbook(DatasetSourceFile file, ReadOnlySpan<byte> first) =>
        first.StartsWith("PK\u0003\u0004"u8) && OfficeFiles.IsWorkbook(file.Path);

    private static bool IsConll(DatasetSourceFile file) =>
        ConllLayout.IsConll(file.Name, Begin(file, ConllLayout.DetectionBytes));

    private static bool IsSvmLight(DatasetSourceFile file) =>
        SvmLightTable.IsSvmLight(Begin(file, SvmLightTable.DetectionBytes));

    private static byte[] Begin(DatasetSourceFile file, int bytes = DetectionBytes)
    {
        using var stream = new SourceStream(file);
        var buffer = new byte[bytes];
        return buffer[..stream.Read(buffer)];
    }
}
