using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Parts;

/// <summary>Divides an import's files into parts. The division depends on the files alone, so the result does not depend on the silos.</summary>
internal static class PartPlan
{
    /// <summary>Returns the parts; none if the files must be read in one pass. Blocks.</summary>
    public static List<IReadOnlyList<DatasetSourceFile>> Divide(
        DatasetImportRequest request,
        DataOptions options
    )
    {
        if (
            request is not { Parts: not null, Rows: null, PersonalData.ForFlagged: null }
            || DependsOnEarlierRows(request)
        )
            return [];

        List<IReadOnlyList<DatasetSourceFile>> parts = [];
        List<DatasetSourceFile> files = [];
        var bytes = 0L;
        foreach (var file in request.Files)
        {
            files.Add(file);
            bytes += new FileInfo(file.Path).Length;
            if (bytes < options.MinBytesPerPart)
                continue;

            parts.Add(files);
            files = [];
            bytes = 0;
        }

        if (files.Count > 0)
            parts.Add(files);
        return parts.Count > 1 && AreTablesOfOneFormat(request) ? parts : [];
    }

    /// <summary>Returns whether the rows of a schema can be read in parts. Images share packs, and the longest tensor sets a column's shape.</summary>
    public static bool Allows(IReadOnlyList<DatasetColumn> schema) =>
        schema.All(column =>
            column.Kind is not (ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Tensor)
        );

    private static bool DependsOnEarlierRows(DatasetImportRequest request) =>
        !Allows(request.AppendTo?.Schema ?? [])
        || request.Repeats is RepeatHandling.Spread
        || request.Splits is { StratifyBy: not null } or { Kind: SplitKind.Given, Column: null }
        || (request.Splits.Kind is SplitKind.Random && !SplitColumns.DecideSplits(request.Splits));

    private static bool AreTablesOfOneFormat(DatasetImportRequest request)
    {
        try
        {
            return !request.Files.Any(file => ImageArchive.HasSignature(file.Path))
                && request
                    .Files.Select(file => request.Format ?? FileFormats.Of(file))
                    .Distinct()
                    .ToList()
                    is ["csv" or "json" or "parquet"];
        }
        catch (InvalidInputException)
        {
            // The single pass reports the file.
            return false;
        }
    }
}
