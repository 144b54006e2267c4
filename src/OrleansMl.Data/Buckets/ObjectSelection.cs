using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes;

namespace OrleansMl.Data.Buckets;

/// <summary>Decides from a listing which objects an import downloads, and enters them in the ledger. Keys are relative to the imported folder.</summary>
internal sealed class ObjectSelection
{
    public ObjectSelection(
        string folder,
        IReadOnlyList<BucketObject> listing,
        SourceRequest request,
        ObjectLedger ledger
    )
    {
        FolderFiles.RequirePlain(folder, listing);
        if (ledger.Table is not null)
            throw new InvalidInputException(
                $"'{folder}' was synced as a Delta Lake table, but has no log now. Restore the log, or run a full sync (--full)."
            );

        var (tables, images) = Classify(listing, request);
        var skipped = listing.Except(tables).Except(images).Select(listed => listed.Key).ToList();
        if (tables.Count + images.Count == 0)
            throw new InvalidInputException(
                $"Expected tables or images under '{request.Source.Prefix}' in connection '{request.Connection}', got {(skipped.Count == 0 ? "no objects. The prefix must be an entire folder name or key" : $"only {ImageNames.List(skipped)}")}."
            );

        // A row of an image folder or of IDX files does not come from one object.
        var hasRowsByObject = images.Count == 0 && !tables.Exists(table => IsIdx(table, request));
        if (!hasRowsByObject)
            Notes.AddRange(ledger.RequireUnchanged(listing));
        if (skipped.Count > 0)
            Notes.Add(
                $"skipped {Plurals.Count(skipped.Count, "object that is", "objects that are")} hidden, empty or of another format: {ImageNames.List(skipped)}"
            );

        ImportedFolders = [.. ledger.Keys.Select(ObjectLedger.FolderOf).Distinct()];
        Tables = hasRowsByObject ? ledger.Follow(tables) : ledger.Append(tables);
        Images = hasRowsByObject ? [] : ledger.Append(images);
        if (
            !request.Position.IsEmpty
            && Tables.Count + Images.Count > 0
            && images.Count > 0
            && (tables.FirstOrDefault() ?? images.Find(FolderFiles.IsImageMetadata)) is { } index
        )
            throw new InvalidInputException(
                $"The images are described by '{index.Key}', so new ones cannot be appended separately. Sync with --full."
            );
    }

    public List<BucketObject> Tables { get; }

    /// <summary>Includes the metadata files of Hugging Face's image folders.</summary>
    public List<BucketObject> Images { get; }

    public IReadOnlyList<string> ImportedFolders { get; }

    public List<string> Notes { get; } = [];

    private static (List<BucketObject> Tables, List<BucketObject> Images) Classify(
        IReadOnlyList<BucketObject> listing,
        SourceRequest request
    )
    {
        var format = request.Options.Format;
        var images = listing
            .Where(listed =>
                FolderFiles.IsVisible(listed) && ImageNames.HasImageExtension(listed.Key)
            )
            .ToList();
        var tables = listing.Where(listed => FolderFiles.IsTable(listed, format)).ToList();

        var hasPathColumn =
            request.Options.ColumnKinds?.Values.Any(kind =>
                kind is ColumnKind.Image or ColumnKind.ImageFile
            )
            is true;
        if (hasPathColumn && !tables.Exists(FolderFiles.IsImageMetadata))
            return (tables, images);

        var isImageFolder =
            format is null
            && images.Count > 0
            && !tables.Exists(table => FolderFiles.FormatOf(table.Key) is "parquet")
            && (
                request.Parent is { } parent
                    ? DatasetSchemas.HasImageFiles(parent.Schema)
                    : images.Count > 1 && images.Count >= tables.Count
                        || tables.TrueForAll(FolderFiles.IsImageMetadata)
            );
        return isImageFolder
            ? ([], [.. images, .. tables.Where(FolderFiles.IsImageMetadata)])
            : (tables, []);
    }

    private static bool IsIdx(BucketObject table, SourceRequest request) =>
        request.Options.Format is { } format
            ? format.Equals("idx", StringComparison.OrdinalIgnoreCase)
            : FolderFiles.FormatOf(table.Key) is null
                && Path.GetFileName(table.Key) is var name
                && (
                    name.Contains("idx", StringComparison.OrdinalIgnoreCase)
                    || name.Contains("ubyte", StringComparison.OrdinalIgnoreCase)
                );
}
