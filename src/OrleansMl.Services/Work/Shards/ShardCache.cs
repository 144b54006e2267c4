using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Work.Shards;

/// <summary>
/// Stores the results of shards as artifacts. The artifact references are the index: <c>shards/HOLDER/KIND/KEY/RESULT/</c> owns a result
/// and its files, so one write adds an entry whole.
/// </summary>
public sealed class ShardCache(
    IArtifactStore store,
    IArtifactReferences references,
    PendingArtifacts? pending = null
)
{
    /// <summary>The first segment of every entry's owner.</summary>
    public const string Root = "shards";

    private const int KeyLength = 32;
    private const int ConcurrentReleases = 64;

    /// <summary>Drops the results that a resource holds.</summary>
    public static Task ClearAsync(
        IArtifactReferences references,
        string holder,
        CancellationToken cancellationToken
    ) => ClearAsync(references, $"{Root}/{holder}/", _ => true, cancellationToken);

    /// <summary>Drops the results of every resource whose name matches.</summary>
    public static Task ClearAsync(
        IArtifactReferences references,
        Func<string, bool> matches,
        CancellationToken cancellationToken
    ) =>
        ClearAsync(
            references,
            $"{Root}/",
            owner => matches(owner.Split('/')[2]),
            cancellationToken
        );

    internal static string PrefixOf(string holder, string kind) => $"{Root}/{holder}/{kind}/";

    internal static string HashOf(string key) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..KeyLength];

    /// <summary>Lists the stored results by the hash of their key.</summary>
    internal async Task<ILookup<string, ArtifactId>> ListAsync(
        string prefix,
        CancellationToken cancellationToken
    ) =>
        (await references.ListAsync(prefix, cancellationToken))
            .Select(reference => reference.Owner)
            .Distinct()
            .Select(owner => owner[prefix.Length..].Split('/'))
            .ToLookup(parts => parts[0], parts => ArtifactId.Parse(parts[1]));

    /// <summary>
    /// Reads a result, and protects its files until the caller's attempt ends. Returns null if it or a file is gone, as after the loss
    /// of a silo's disk.
    /// </summary>
    internal async Task<TResult?> ReadAsync<TResult>(
        ArtifactId id,
        CancellationToken cancellationToken
    )
        where TResult : class, IShardResult
    {
        try
        {
            await using var content = await store.OpenReadAsync(id, range: null, cancellationToken);
            var result = await JsonSerializer.DeserializeAsync<TResult>(
                content,
                ContractsJson.Options,
                cancellationToken
            );
            foreach (var file in result!.GetFiles())
            {
                if (pending is not null)
                    await pending.AddAndWaitAsync(file, cancellationToken);
                if (await store.FindAsync(file, cancellationToken) is null)
                    return null;
            }
            return result;
        }
        catch (Exception error) when (IsLost(error))
        {
            return null;
        }
    }

    /// <summary>Returns whether an error means that a result must be computed again.</summary>
    internal static bool IsLost(Exception error) =>
        error is ArtifactNotFoundException or ArtifactCorruptException or UnavailableException;

    internal async Task<ArtifactId> WriteAsync<TResult>(
        string prefix,
        string hash,
        TResult result,
        CancellationToken cancellationToken
    )
        where TResult : class, IShardResult
    {
        using var content = new MemoryStream(
            JsonSerializer.SerializeToUtf8Bytes(result, ContractsJson.Options)
        );
        var stored = await store.PutAsync(content, cancellationToken);

        // The final slash keeps the listing from trimming digits off the hash.
        await references.AddAsync(
            $"{prefix}{hash}/{stored.Id.Hex}/",
            [.. result.GetFiles().Append(stored.Id).Distinct()],
            cancellationToken
        );
        return stored.Id;
    }

    /// <summary>Drops the entries that are not listed.</summary>
    internal Task TrimAsync(
        string prefix,
        IReadOnlySet<string> hashes,
        CancellationToken cancellationToken
    ) =>
        ClearAsync(
            references,
            prefix,
            owner => !hashes.Contains(owner.Substring(prefix.Length, KeyLength)),
            cancellationToken
        );

    private static async Task ClearAsync(
        IArtifactReferences references,
        string prefix,
        Func<string, bool> isDropped,
        CancellationToken cancellationToken
    )
    {
        var owners = (await references.ListAsync(prefix, cancellationToken))
            .Select(reference => reference.Owner)
            .Distinct()
            .Where(isDropped);

        // Concurrent releases share a commit.
        foreach (var some in owners.Chunk(ConcurrentReleases))
            await Task.WhenAll(
                some.Select(owner => references.ReleaseAsync(owner, cancellationToken))
            );
    }
}
