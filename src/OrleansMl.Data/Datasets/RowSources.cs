using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Export;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parquet;
using OrleansMl.Data.Datasets.Partitions;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets;

/// <summary>Opens a row source in the requested format, or the format detected from the files' first bytes.</summary>
internal static class RowSources
{
    /// <param name="isWhole">Whether to scan all rows of text files before inferring types.</param>
    /// <param name="images">Receives the images that are embedded in the files; null reads them as missing values.</param>
    public static IRowSource Open(
        DatasetImportRequest request,
        DataOptions options,
        bool isWhole,
        ImageCollector? images
    ) =>
        CompletedSource.Wrap(
            UnpivotedSource.Open(request, wide =>
                PartitionedSource.Open(wide, options, files =>
                    FolderSource.Wrap(OpenFiles(files, options, isWhole, images), files.Files)
                )
            ),
            request
        );

    private static IRowSource OpenFiles(
        DatasetImportRequest request,
        DataOptions options,
        bool isWhole,
        ImageCollector? images
    )
    {
        request = request with
        {
            Files = [.. request.Files.Select(file => file with { TagNames = request.ClassNames })],
        };
        var format = request.Format?.ToLowerInvariant() ?? Detect(request.Files);
        return format switch
        {
            "idx" => new IdxSource(request, options),
            "csv" or "xlsx" or "json" or "conll" or "svmlight" => new TextSource(
                request,
                options,
                isWhole
            ),
            "parquet" => new ParquetSource(request, options, isWhole) { Images = images },
            ExportedCsvSource.Format => new ExportedCsvSource(request, options),
            _ => throw new InvalidInputException(
                $"Dataset '{request.Name}': expected the format idx, csv, xlsx, json or parquet, got '{request.Format}'."
            ),
        };
    }

    private static string Detect(IReadOnlyList<DatasetSourceFile> files)
    {
        var formats = files.Select(f => (f.Name, Format: FileFormats.Of(f))).ToList();
        var (first, format) = formats[0];
        foreach (var (name, other) in formats)
            if (other != format)
                throw new InvalidInputException(
                    $"{name}: expected {format} (the format of {first}), got {other}. All files of an import must have the same format."
                );
        return format;
    }
}
