using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Data.Datasets.Images;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Classifies the files of a folder by their keys, in the same way on disk and in a bucket.</summary>
internal static class FolderFiles
{
    public static bool IsVisible(BucketObject listed) =>
        listed.Bytes > 0
        && !ImageNames.IsHiddenOrSystem(listed.Key)
        && !BucketPaths.HasDotSegments(listed.Key);

    /// <param name="format">The requested format, if any.</param>
    public static bool IsTable(BucketObject listed, string? format) =>
        IsVisible(listed)
        && !ImageNames.HasImageExtension(listed.Key)
        && !IsAuxiliary(listed.Key)
        && (
            format is null
            || format.Equals(FormatOf(listed.Key) ?? format, StringComparison.OrdinalIgnoreCase)
        );

    public static bool IsImageMetadata(BucketObject listed) =>
        Path.GetFileName(listed.Key) is "metadata.csv" or "metadata.jsonl";

    public static string? FormatOf(string key) =>
        Path.GetExtension(key).ToLowerInvariant() switch
        {
            ".gz" => FormatOf(key[..^".gz".Length]),
            ".parquet" or ".pq" => "parquet",
            ".csv" or ".tsv" => "csv",
            ".json" or ".jsonl" or ".ndjson" => "json",
            ".xlsx" => "xlsx",
            _ => null,
        };

    /// <summary>Rejects a folder that holds a table whose log decides which files count.</summary>
    public static void RequirePlain(string folder, IEnumerable<BucketObject> listing)
    {
        foreach (var listed in listing)
        {
            if (LakePaths.FindTable(listed.Key) is var (table, format))
                throw LakePaths.Reject(folder, $"{folder}/{table}".Trim('/'), format);
        }
    }

    // Hadoop's convention covers _SUCCESS, _metadata and the uncommitted files below _temporary.
    private static bool IsAuxiliary(string key) =>
        key.Split('/').Any(part => part.StartsWith('_') && !LakePaths.IsPartitionFolder(part))
        || Path.GetExtension(key) is ".crc" or ".md" or ".tmp" or "._COPYING_"
        || Path.GetFileNameWithoutExtension(key) is "README" or "LICENSE";
}
