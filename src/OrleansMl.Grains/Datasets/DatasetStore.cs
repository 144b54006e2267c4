using OrleansMl.Contracts.Datasets;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Datasets;

/// <summary>
/// Stores a dataset's state and its manifests. Every commit writes the state, so the stored state lists its versions as ranges of numbers,
/// and keeps only the summaries that the catalog shows.
/// </summary>
internal sealed class DatasetStore
{
    private readonly DurableState<DatasetState> _stored;
    private DatasetState? _current;

    public DatasetStore(string name, DurableState<DatasetState> stored, IGrainFactory grains)
    {
        _stored = stored;
        Manifests = new(name, grains, () => Current);
    }

    public ManifestStore Manifests { get; }

    /// <summary>The last committed state, with an entry for every version.</summary>
    public DatasetState Current => _current ??= Expand(_stored.Current, known: []);

    public void MoveTo(SiloAddress silo) => _stored.MoveTo(silo);

    /// <inheritdoc cref="DurableState{T}.CommitAsync"/>
    public async Task CommitAsync(DatasetState next)
    {
        await _stored.CommitAsync(await CompactAsync(next));
        _current = Expand(_stored.Current, next.Versions);
    }

    private async Task<DatasetState> CompactAsync(DatasetState state)
    {
        DatasetVersionEntry?[] shown =
        [
            state.Newest(),
            state.Versions is [.., var last] ? last : null,
        ];
        List<DatasetVersionEntry> summaries = [];
        foreach (var entry in shown.OfType<DatasetVersionEntry>().Distinct())
            summaries.Add(await WithSummaryAsync(entry));

        var all = state.Versions.Concat(state.Trashed ?? []);
        return state with
        {
            IsCompact = true,
            Versions = summaries,
            VersionRanges = ToRanges(state.Versions),
            Trashed = null,
            TrashedRanges = state.Trashed is { } trashed ? ToRanges(trashed) : null,
            Verdicts = [.. all.Select(entry => entry.Verdict).OfType<DatasetVerdict>()],
        };
    }

    private async Task<DatasetVersionEntry> WithSummaryAsync(DatasetVersionEntry entry) =>
        !entry.HasSummary()
        && await Manifests.ReadAsync(entry.Version, CancellationToken.None) is { } manifest
            ? DatasetVersionEntry.Of(manifest, entry.Verdict)
            : entry;

    private static List<int> ToRanges(IReadOnlyList<DatasetVersionEntry> versions)
    {
        List<int> ranges = [];
        foreach (var entry in versions)
        {
            if (ranges.Count > 0 && ranges[^1] == entry.Version - 1)
                ranges[^1] = entry.Version;
            else
                ranges.AddRange(entry.Version, entry.Version);
        }
        return ranges;
    }

    private static IEnumerable<int> FromRanges(IReadOnlyList<int> ranges) =>
        ranges.Chunk(2).SelectMany(range => Enumerable.Range(range[0], range[1] - range[0] + 1));

    /// <summary>Reverses <see cref="CompactAsync"/>.</summary>
    /// <param name="stored">The state as it is stored.</param>
    /// <param name="known">The same versions if they are in memory, so that a commit need not allocate them all again.</param>
    private static DatasetState Expand(
        DatasetState stored,
        IReadOnlyList<DatasetVersionEntry> known
    )
    {
        if (stored.VersionRanges is not { } ranges)
            return stored;

        var summaries = stored.Versions.ToDictionary(entry => entry.Version);
        var verdicts = stored.Verdicts!.ToDictionary(verdict => verdict.Version);
        return stored with
        {
            Versions = [.. FromRanges(ranges).Select(EntryOf)],
            Trashed = stored.TrashedRanges is { } trashed
                ? [.. FromRanges(trashed).Select(Create)]
                : null,
            TrashedRanges = null,
            VersionRanges = null,
            Verdicts = null,
        };

        DatasetVersionEntry EntryOf(int version, int index)
        {
            if (summaries.TryGetValue(version, out var summary))
                return summary;

            return index < known.Count && !known[index].HasSummary()
                ? known[index]
                : Create(version);
        }

        DatasetVersionEntry Create(int version) =>
            DatasetVersionEntry.WithoutSummary(version, verdicts.GetValueOrDefault(version));
    }
}
