using System.IO.Compression;
using System.Text.Json;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes;
using static System.FormattableString;

namespace OrleansMl.Data.Buckets;

/// <summary>
/// The key, ETag and source of each object that a dataset has imported. A last key or time would not do: keys arrive in any order, and a
/// multipart upload appears with the time at which it began.
/// </summary>
internal sealed class ObjectLedger
{
    private readonly SourceRequest _request;
    private readonly SourceGroups _compacted = new();
    private Dictionary<string, Entry> _imported = [];
    private IReadOnlyCollection<int>? _unrecordedVersions;

    private ObjectLedger(SourceRequest request)
    {
        _request = request;
        RecordsSources = !request.Options.Append;
        if (request.Position.IsEmpty)
        {
            _unrecordedVersions = [];
            return;
        }

        using var content = new GZipStream(
            new MemoryStream(request.Position.ToArray()),
            CompressionMode.Decompress
        );
        using var json = JsonDocument.Parse(content);
        if (json.RootElement.ValueKind is JsonValueKind.Array)
        {
            (_imported, _unrecordedVersions, Table) = json.Deserialize<Stored[]>()![0];
            RecordsSources = true;
        }
        else
            _imported = json.Deserialize<Dictionary<string, string>>()!
                .ToDictionary(
                    tag => tag.Key,
                    tag => new Entry(tag.Value, SourceChanges.Unrecorded)
                );
    }

    /// <summary>Whether rows get sources. Those of a one-time append, of images and of IDX files get none.</summary>
    private bool RecordsSources { get; set; }

    public IReadOnlyCollection<string> Keys => _imported.Keys;

    public DeltaPosition? Table { get; set; }

    /// <summary>Set by <see cref="Follow"/> if sources are recorded.</summary>
    public SourceChanges? Changes { get; private set; }

    public static string FolderOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    public static async Task<ObjectLedger> OpenAsync(
        SourceRequest request,
        CancellationToken cancellationToken
    )
    {
        var ledger = await OffPool.RunAsync(() => new ObjectLedger(request), cancellationToken);
        if (ledger is { RecordsSources: true, _unrecordedVersions: null })
            ledger._unrecordedVersions = await request.FindSyncedVersionsAsync(cancellationToken);
        return ledger;
    }

    public bool IsNew(BucketObject listed) => !_imported.ContainsKey(listed.Key);

    public string? SourceOf(string key) => RecordsSources ? _imported[key].Source : null;

    /// <summary>Returns whether an imported object has changed or is gone.</summary>
    public bool HasLost(IEnumerable<BucketObject> current) =>
        current.Count(IsKnown) < _imported.Count;

    /// <summary>Records that objects hold exactly the rows of others. Does nothing unless all of those were imported.</summary>
    public void Replace(IReadOnlyList<BucketObject> removed, IReadOnlyList<BucketObject> added)
    {
        if (!RecordsSources || !removed.All(IsKnown))
            return;

        _compacted.Join([
            .. removed.Select(listed => _imported[listed.Key].Source),
            .. added.Select(listed => EntryOf(listed).Source),
        ]);
        foreach (var listed in removed)
            _imported.Remove(listed.Key);
        foreach (var listed in added)
            _imported[listed.Key] = EntryOf(listed);
    }

    /// <summary>Moves the ledger to the current objects, and returns those that must be read.</summary>
    public List<BucketObject> Follow(IReadOnlyList<BucketObject> current)
    {
        if (!RecordsSources)
            return Append(current);

        var changes = new SourceChanges
        {
            UnrecordedVersions = _unrecordedVersions!.ToHashSet(),
            Renamed = _compacted.ToNames(),
        };
        Rename(changes.Renamed);

        var unchanged = current.Where(IsKnown).Select(listed => listed.Key).ToHashSet();
        var sources = _imported.Values.Select(entry => entry.Source).ToHashSet();
        var intact = sources
            .Except(_imported.Where(o => !unchanged.Contains(o.Key)).Select(o => o.Value.Source))
            .ToHashSet();
        // After a version was blocked or unblocked, the dataset can have rows of objects that the ledger has forgotten.
        var stored = _request.Parent?.Shards.GetRuns().Select(changes.SourceOf).OfType<string>();
        var hasOrphans = !sources.IsSupersetOf(stored ?? []);
        if (hasOrphans)
            intact.Clear();

        Changes =
            hasOrphans || intact.Count < sources.Count ? changes with { Intact = intact } : changes;
        _imported = _imported.Where(known => intact.Contains(known.Value.Source)).ToDictionary();
        return Add(current);
    }

    /// <summary>Adds the new objects without following the others, and returns them. The ledger then records no sources.</summary>
    public List<BucketObject> Append(IEnumerable<BucketObject> current)
    {
        RecordsSources = false;
        return Add(current);
    }

    public void Rename(IReadOnlyDictionary<string, string> sources) =>
        _imported = _imported.ToDictionary(
            known => known.Key,
            known =>
                known.Value with
                {
                    Source = sources.GetValueOrDefault(known.Value.Source, known.Value.Source),
                }
        );

    /// <summary>Returns warnings about imported objects that have since been changed or deleted.</summary>
    public IEnumerable<string> FindDifferences(IReadOnlyList<BucketObject> listing)
    {
        var changed = listing
            .Where(listed => !IsNew(listed) && !IsKnown(listed))
            .Select(listed => listed.Key)
            .ToList();
        if (changed.Count > 0)
            yield return $"warning: {Plurals.Count(changed.Count, "object")} changed after being imported: {ImageNames.List(changed)}. The dataset keeps the old rows until you sync with --full";

        var deleted = Keys.Except(listing.Select(listed => listed.Key)).ToList();
        if (deleted.Count > 0)
            yield return $"warning: {Plurals.Count(deleted.Count, "object was", "objects were")} deleted after being imported: {ImageNames.List(deleted)}. The dataset keeps those rows until you sync with --full, and has them twice if they were moved to new objects";
    }

    public SourcePosition ToPosition()
    {
        using var bytes = new MemoryStream();
        using (var json = new GZipStream(bytes, CompressionLevel.Fastest, leaveOpen: true))
        {
            // Without sources, the position is an object of ETags by key. An array cannot be mistaken for it.
            if (RecordsSources)
                JsonSerializer.Serialize<Stored[]>(
                    json,
                    [new(_imported, _unrecordedVersions!, Table)]
                );
            else
                JsonSerializer.Serialize(
                    json,
                    _imported.ToDictionary(o => o.Key, o => o.Value.ETag)
                );
        }
        return new SourcePosition(
            bytes.ToArray(),
            Table is null
                ? Plurals.Count(_imported.Count, "object")
                : Invariant($"table version {Table.Version}")
        );
    }

    private static Entry EntryOf(BucketObject listed) =>
        new(listed.ETag, SourceGroups.NameOf(listed.Key, listed.ETag));

    private bool IsKnown(BucketObject listed) =>
        _imported.GetValueOrDefault(listed.Key)?.ETag == listed.ETag;

    private List<BucketObject> Add(IEnumerable<BucketObject> current)
    {
        var added = current.Where(IsNew).ToList();
        foreach (var listed in added)
            _imported[listed.Key] = EntryOf(listed);
        return added;
    }

    private sealed record Entry(string ETag, string Source);

    private sealed record Stored(
        Dictionary<string, Entry> Objects,
        IReadOnlyCollection<int> UnrecordedVersions,
        DeltaPosition? Table
    );
}
