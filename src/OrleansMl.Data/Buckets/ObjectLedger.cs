using System.IO.Compression;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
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
            (_imported, _unrecordedVersions, Table, var skipped) = json.Deserialize<Stored[]>()![0];
            SkippedColumns.UnionWith(skipped ?? []);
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

    /// <summary>The columns that imported objects have, but their rows lack.</summary>
    public HashSet<string> SkippedColumns { get; } = [];

    /// <summary>Set by <see cref="Follow"/> if sources are recorded.</summary>
    public SourceChanges? Changes { get; private set; }

    public static string FolderOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    public static async Task<ObjectLedger> OpenAsync(
        SourceRequest request,
        CancellationToken cancellationToken
    )
    {
        var ledger = await DedicatedThread.RunAsync(
            () => new ObjectLedger(request),
            cancellationToken
        );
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

    /// <summary>Checks objects whose rows cannot be removed separately. Returns a warning if some were deleted.</summary>
    /// <exception cref="InvalidInputException">An object was changed or moved, so its rows are outdated.</exception>
    public IEnumerable<string> RequireUnchanged(IReadOnlyList<BucketObject> listing)
    {
        var deleted = Keys.Except(listing.Select(listed => listed.Key)).ToList();
        var tags = deleted.Select(key => _imported[key].ETag).ToHashSet();
        var names = deleted.Select(Path.GetFileName).ToHashSet();

        // Azure gives a moved object another ETag.
        var changed = listing
            .Where(listed =>
                IsNew(listed)
                    ? tags.Contains(listed.ETag) || names.Contains(Path.GetFileName(listed.Key))
                    : !IsKnown(listed)
            )
            .Select(listed => listed.Key)
            .ToList();
        if (changed.Count > 0)
            throw new InvalidInputException(
                $"{Plurals.Count(changed.Count, "object was", "objects were")} changed or moved after being imported: {ImageNames.List(changed)}. Run a full sync (--full), which replaces the outdated rows."
            );

        return deleted.Count == 0
            ? []
            :
            [
                $"warning: {Plurals.Count(deleted.Count, "object was", "objects were")} deleted after being imported: {ImageNames.List(deleted)}. The dataset keeps those rows until you sync with --full",
            ];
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
                    [new(_imported, _unrecordedVersions!, Table, SkippedColumns)]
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
        DeltaPosition? Table,
        IReadOnlyCollection<string>? SkippedColumns
    );
}
