using System.IO.Compression;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;

namespace OrleansMl.Data.Buckets;

/// <summary>
/// The keys and ETags of all objects that a dataset has imported. A last key or time would not do: keys arrive in any order, and a
/// multipart upload appears with the time at which it began.
/// </summary>
internal sealed class ObjectLedger
{
    private readonly Dictionary<string, string> _imported = [];

    public ObjectLedger(ReadOnlyMemory<byte> position)
    {
        if (position.IsEmpty)
            return;

        using var json = new GZipStream(
            new MemoryStream(position.ToArray()),
            CompressionMode.Decompress
        );
        _imported = JsonSerializer.Deserialize<Dictionary<string, string>>(json)!;
    }

    public IReadOnlyCollection<string> Keys => _imported.Keys;

    public static string FolderOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    public bool IsNew(BucketObject listed) => !_imported.ContainsKey(listed.Key);

    /// <summary>Returns warnings about imported objects that have since been changed or deleted.</summary>
    public IEnumerable<string> FindDifferences(IReadOnlyList<BucketObject> listing)
    {
        var changed = listing
            .Where(listed => _imported.GetValueOrDefault(listed.Key, listed.ETag) != listed.ETag)
            .Select(listed => listed.Key)
            .ToList();
        if (changed.Count > 0)
            yield return $"warning: {Plurals.Count(changed.Count, "object")} changed after being imported: {ImageNames.List(changed)}. The dataset keeps the old rows until you sync with --full";

        var deleted = Keys.Except(listing.Select(listed => listed.Key)).ToList();
        if (deleted.Count > 0)
            yield return $"warning: {Plurals.Count(deleted.Count, "object was", "objects were")} deleted after being imported: {ImageNames.List(deleted)}. The dataset keeps those rows until you sync with --full, and has them twice if they were moved to new objects";
    }

    /// <summary>Detects an overwrite or compaction by Spark or pyarrow, which stores the same rows under new keys.</summary>
    public void RequireNoRewrite(IReadOnlyList<BucketObject> tables)
    {
        var emptied = Keys.Select(FolderOf)
            .Except(tables.Where(table => !IsNew(table)).Select(table => FolderOf(table.Key)))
            .ToHashSet();
        var replacement = tables.FirstOrDefault(table =>
            emptied.Contains(FolderOf(table.Key))
            && (
                FolderOf(table.Key).Contains('=', StringComparison.Ordinal)
                || Path.GetFileName(table.Key).StartsWith("part-", StringComparison.Ordinal)
            )
        );
        if (replacement is not null)
            throw new InvalidInputException(
                $"'{replacement.Key}' is new, and all objects imported from its folder were deleted, so the partition was probably rewritten. Appending it would duplicate rows. Sync with --full."
            );
    }

    public SourcePosition ToPosition(IEnumerable<BucketObject> added)
    {
        var all = _imported
            .Concat(added.Select(listed => KeyValuePair.Create(listed.Key, listed.ETag)))
            .ToDictionary();
        using var bytes = new MemoryStream();
        using (var json = new GZipStream(bytes, CompressionLevel.Fastest, leaveOpen: true))
            JsonSerializer.Serialize(json, all);
        return new SourcePosition(bytes.ToArray(), Plurals.Count(all.Count, "object"));
    }
}
