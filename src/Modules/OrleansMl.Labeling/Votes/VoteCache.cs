using System.IO.Compression;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Labeling.Documents;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Labeling.Votes;

/// <summary>
/// Stores each function's votes as an artifact, shard by shard, so that appended rows need only their own votes. The artifact
/// references serve as the index: an entry's owner is the hash of everything that the votes depend on, except the rows.
/// </summary>
public sealed class VoteCache(IArtifactStore store, IArtifactReferences references)
{
    // Raise this when a function would vote differently on the same rows, or the file format changes.
    private const string Version = "1";

    // Entries of earlier definitions make it cheap to undo a change.
    private const int MinSpareEntries = 20;

    /// <summary>Drops all cached votes of a labeling.</summary>
    public async Task ClearAsync(string labeling, CancellationToken cancellationToken)
    {
        foreach (var entry in await ListAsync(labeling, cancellationToken))
            await references.ReleaseAsync(entry.Key, cancellationToken);
    }

    internal static string KeyOf(ResolvedLabeling resolved, BoundFunction function)
    {
        var hash = Derivations.HashOf([
            Version,
            resolved.Dataset.Id.Name,
            function.Function.Definition,
            function.Source ?? "",
            .. function.FeatureSources,
            .. function.Columns.Select(column =>
                $"{column.Kind} {string.Join('/', column.TruthWords)} {column.Name}"
            ),
            .. resolved.Labeling.Classes,
        ]);

        // The final slash keeps the listing from trimming digits off the hash.
        return $"{PrefixOf(resolved.Labeling.Name)}{hash[..32]}/";
    }

    /// <summary>Lists a labeling's entries by key. Concurrent tasks can leave an entry with several artifacts.</summary>
    internal async Task<ILookup<string, ArtifactId>> ListAsync(
        string labeling,
        CancellationToken cancellationToken
    ) =>
        (await references.ListAsync(PrefixOf(labeling), cancellationToken)).ToLookup(
            entry => entry.Owner,
            entry => entry.Artifact
        );

    /// <summary>Reads an entry's votes by shard.</summary>
    internal async Task<Dictionary<ArtifactId, ShardVotes>> ReadAsync(
        IEnumerable<ArtifactId> files,
        CancellationToken cancellationToken
    )
    {
        Dictionary<ArtifactId, ShardVotes> shards = [];
        foreach (var file in files)
        {
            await using var content = new MemoryStream();
            try
            {
                await using var stored = await store.OpenReadAsync(
                    file,
                    range: null,
                    cancellationToken
                );
                await stored.CopyToAsync(content, cancellationToken);
            }
            catch (Exception error)
                when (error is ArtifactNotFoundException or ArtifactCorruptException)
            {
                // The votes are computed again.
                continue;
            }

            content.Position = 0;
            Decode(content, shards);
        }
        return shards;
    }

    internal async Task WriteAsync(
        string key,
        IReadOnlyDictionary<ArtifactId, ShardVotes> shards,
        IEnumerable<ArtifactId> replaced,
        CancellationToken cancellationToken
    )
    {
        await using var content = Encode(shards);
        var file = await store.PutAsync(content, cancellationToken);
        await references.AddAsync(key, [file.Id], cancellationToken);

        if (replaced.Except([file.Id]).ToList() is { Count: > 0 } outdated)
            await references.RemoveAsync(key, outdated, cancellationToken);
    }

    /// <summary>Drops the oldest entries that are not in use.</summary>
    internal async Task TrimAsync(
        ILookup<string, ArtifactId> entries,
        IReadOnlyCollection<string> used,
        CancellationToken cancellationToken
    )
    {
        var keep = Math.Max(MinSpareEntries, used.Count);
        var spare = entries.Where(entry => !used.Contains(entry.Key)).ToList();
        if (spare.Count <= keep)
            return;

        List<(string Key, DateTimeOffset? StoredAt)> ages = [];
        foreach (var entry in spare)
            ages.Add(
                (entry.Key, (await store.FindAsync(entry.First(), cancellationToken))?.StoredAt)
            );

        foreach (var (key, _) in ages.OrderByDescending(entry => entry.StoredAt).Skip(keep))
            await references.ReleaseAsync(key, cancellationToken);
    }

    private static string PrefixOf(string labeling) => $"votes/{labeling}/";

    private static MemoryStream Encode(IReadOnlyDictionary<ArtifactId, ShardVotes> shards)
    {
        var content = new MemoryStream();
        using (
            var writer = new BinaryWriter(
                new ZLibStream(content, CompressionLevel.Fastest, leaveOpen: true)
            )
        )
        {
            writer.Write(shards.Count);
            foreach (var (shard, votes) in shards)
            {
                writer.Write(shard.Hex);
                writer.Write(votes.FailedRows);
                writer.Write(votes.Votes.Length);
                writer.Write(MemoryMarshal.AsBytes(votes.Votes.AsSpan()));
            }
        }

        content.Position = 0;
        return content;
    }

    private static void Decode(Stream content, Dictionary<ArtifactId, ShardVotes> shards)
    {
        using var reader = new BinaryReader(new ZLibStream(content, CompressionMode.Decompress));
        for (var remaining = reader.ReadInt32(); remaining > 0; remaining--)
        {
            var shard = ArtifactId.Parse(reader.ReadString());
            var failedRows = reader.ReadInt32();
            var votes = new short[reader.ReadInt32()];
            reader.ReadExactly(MemoryMarshal.AsBytes(votes.AsSpan()));
            shards[shard] = new ShardVotes(votes, failedRows);
        }
    }
}
