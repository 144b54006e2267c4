using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;

namespace OrleansMl.Data.Buckets;

/// <summary>Decides from a listing which objects an import downloads. Keys are relative to the imported folder.</summary>
internal sealed class ObjectSelection
{
    public ObjectSelection(IReadOnlyList<BucketObject> listing, SourceRequest request)
    {
        RequirePlainFiles(listing);
        var (tables, images) = Classify(listing, request);
        var ledger = new ObjectLedger(request.Position);
        ledger.RequireNoRewrite(tables);

        Tables = tables.FindAll(ledger.IsNew);
        Images = images.FindAll(ledger.IsNew);
        ImportedFolders = [.. ledger.Keys.Select(ObjectLedger.FolderOf).Distinct()];
        Position = ledger.ToPosition(Tables.Concat(Images));
        Notes = [.. ledger.FindDifferences(listing)];

        var skipped = listing.Except(tables).Except(images).Select(listed => listed.Key).ToList();
        if (skipped.Count > 0)
            Notes.Add(
                $"skipped {Plurals.Count(skipped.Count, "object that is", "objects that are")} hidden, empty or of another format: {ImageNames.List(skipped)}"
            );

        var isFirst = request.Position.IsEmpty;
        var hasNew = Tables.Count + Images.Count > 0;
        if (isFirst && !hasNew)
            throw new InvalidInputException(
                $"Expected tables or images under '{request.Source.Prefix}' in connection '{request.Connection}', got {(skipped.Count == 0 ? "no objects. The prefix must be an entire folder name or key" : $"only {ImageNames.List(skipped)}")}."
            );
        if (
            !isFirst
            && hasNew
            && images.Count > 0
            && (tables.FirstOrDefault() ?? images.Find(IsImageMetadata)) is { } index
        )
            throw new InvalidInputException(
                $"The images are described by '{index.Key}', so new ones cannot be appended separately. Sync with --full."
            );
    }

    public List<BucketObject> Tables { get; }

    /// <summary>Includes the metadata files of Hugging Face's image folders.</summary>
    public List<BucketObject> Images { get; }

    public IReadOnlyList<string> ImportedFolders { get; }

    public SourcePosition Position { get; }

    public List<string> Notes { get; }

    private static (List<BucketObject> Tables, List<BucketObject> Images) Classify(
        IReadOnlyList<BucketObject> listing,
        SourceRequest request
    )
    {
        var visible = listing
            .Where(listed =>
                listed.Bytes > 0
                && !ImageNames.IsHiddenOrSystem(listed.Key)
                && !BucketPaths.HasDotSegments(listed.Key)
            )
            .ToList();
        var images = visible.FindAll(listed => ImageNames.HasImageExtension(listed.Key));
        var format = request.Options.Format?.ToLowerInvariant();
        var tables = visible
            .Except(images)
            .Where(listed =>
                !IsAuxiliary(listed.Key)
                && (format is null || (FormatOf(listed.Key) ?? format) == format)
            )
            .ToList();

        var hasPathColumn =
            request.Options.ColumnKinds?.Values.Any(kind =>
                kind is ColumnKind.Image or ColumnKind.ImageFile
            )
            is true;
        if (hasPathColumn && !tables.Exists(IsImageMetadata))
            return (tables, images);

        var isImageFolder =
            format is null
            && images.Count > 0
            && !tables.Exists(table => FormatOf(table.Key) is "parquet")
            && (
                request.Parent is { } parent
                    ? DatasetSchemas.HasImageFiles(parent.Schema)
                    : images.Count > 1 && images.Count >= tables.Count
                        || tables.TrueForAll(IsImageMetadata)
            );
        return isImageFolder ? ([], [.. images, .. tables.Where(IsImageMetadata)]) : (tables, []);
    }

    private static bool IsImageMetadata(BucketObject listed) =>
        Path.GetFileName(listed.Key) is "metadata.csv" or "metadata.jsonl";

    // Hadoop's convention covers _SUCCESS, _metadata and the uncommitted files below _temporary.
    private static bool IsAuxiliary(string key) =>
        key.Split('/')
            .Any(part => part.StartsWith('_') && !part.Contains('=', StringComparison.Ordinal))
        || Path.GetExtension(key) is ".crc" or ".md" or ".tmp" or "._COPYING_"
        || Path.GetFileNameWithoutExtension(key) is "README" or "LICENSE";

    private static string? FormatOf(string key) =>
        Path.GetExtension(key).ToLowerInvariant() switch
        {
            ".gz" => FormatOf(key[..^".gz".Length]),
            ".parquet" or ".pq" => "parquet",
            ".csv" or ".tsv" => "csv",
            ".json" or ".jsonl" or ".ndjson" => "json",
            ".xlsx" => "xlsx",
            _ => null,
        };

    private static void RequirePlainFiles(IReadOnlyList<BucketObject> listing)
    {
        var log = listing.FirstOrDefault(listed =>
            listed.Key.Split('/') is var parts
            && (
                parts.Any(part => part is "_delta_log" or ".hoodie")
                || (
                    parts is [.., "metadata", var name]
                    && name.EndsWith(".metadata.json", StringComparison.Ordinal)
                )
            )
        );
        if (log is not null)
            throw new InvalidInputException(
                $"'{log.Key}' belongs to a Delta Lake, Hudi or Iceberg table, whose files include deleted and outdated rows. Export the table as plain Parquet, and import that."
            );
    }
}
