using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>This silo's copy of the API keys: an immutable table that requests read without a lock and changes replace. Thread-safe.</summary>
public sealed class KeyRing(TimeProvider time, IOptions<KeyRingOptions> options)
{
    private readonly TimeSpan _stale = TimeSpan.FromSeconds(options.Value.StaleSeconds);
    private readonly Lock _gate = new();
    private Copy _copy = new(
        -1,
        time.GetTimestamp(),
        FrozenDictionary<UInt128, KeyRingEntry>.Empty,
        FrozenSet<string>.Empty,
        ProjectTable.Empty
    );

    /// <summary>The revision of the copy; -1 before the first.</summary>
    public long Revision => Volatile.Read(ref _copy).Revision;

    /// <summary>The projects of the same revision.</summary>
    public ProjectTable Projects => Volatile.Read(ref _copy).Projects;

    /// <summary>Whether the copy is missing or too old to trust.</summary>
    public bool IsStale => Revision < 0 || IsOutOfDate;

    /// <summary>Whether too much time has passed since the last read of the keys, or since startup if there was none.</summary>
    public bool IsOutOfDate => Age > _stale;

    /// <summary>The time since the copy was requested, or since startup if there is no copy yet.</summary>
    public TimeSpan Age => time.GetElapsedTime(Volatile.Read(ref _copy).ReadAt);

    /// <summary>Applies a copy requested at the clock timestamp <paramref name="readAt"/>. Ignores revisions older than the current one.</summary>
    public void Apply(ApiKeyRing ring, long readAt)
    {
        ArgumentNullException.ThrowIfNull(ring);
        lock (_gate)
        {
            var now = _copy;
            if (ring.Revision < now.Revision)
                return;
            if (ring.Revision == now.Revision)
            {
                if (readAt > now.ReadAt)
                    Volatile.Write(ref _copy, now with { ReadAt = readAt });
                return;
            }
            Volatile.Write(
                ref _copy,
                new Copy(
                    ring.Revision,
                    readAt,
                    Index(ring),
                    ring.Keys.Where(key => key.Key.RevokedAt is not null)
                        .Select(key => key.Key.Id)
                        .ToFrozenSet(),
                    new ProjectTable(ring.Projects ?? [])
                )
            );
        }
    }

    /// <summary>Marks the copy as stale, and lets the next one replace it whatever its revision.</summary>
    public void Invalidate()
    {
        lock (_gate)
            Volatile.Write(ref _copy, _copy with { Revision = -1 });
    }

    /// <summary>Returns the entry for a secret's SHA-256, or null.</summary>
    public KeyRingEntry? Find(ReadOnlySpan<byte> digest)
    {
        var keys = Volatile.Read(ref _copy).Keys;
        // Look up by half of the digest, which reveals nothing about a secret, then compare the full digest in constant time.
        return
            keys.TryGetValue(BinaryPrimitives.ReadUInt128BigEndian(digest), out var entry)
            && CryptographicOperations.FixedTimeEquals(entry.Digest.Span, digest)
            ? entry
            : null;
    }

    /// <summary>Returns an entry of the key with this ID, or null.</summary>
    public KeyRingEntry? FindById(string id) =>
        Volatile.Read(ref _copy).Keys.Values.FirstOrDefault(entry => entry.Key.Id == id);

    /// <summary>Whether the key with this id was revoked, as this copy knows.</summary>
    public bool IsRevoked(string id) => Volatile.Read(ref _copy).Revoked.Contains(id);

    private static FrozenDictionary<UInt128, KeyRingEntry> Index(ApiKeyRing ring)
    {
        var entries = new Dictionary<UInt128, KeyRingEntry>();
        foreach (var credential in ring.Keys)
        {
            Add(credential.Key, credential.Digest, credential.Key.ExpiresAt);
            if (credential.PreviousDigest is { } previous)
                Add(
                    credential.Key,
                    previous,
                    credential.Key.ExpiresAt < credential.Key.PreviousUntil
                        ? credential.Key.ExpiresAt
                        : credential.Key.PreviousUntil
                );
        }
        return entries.ToFrozenDictionary();

        void Add(ApiKeySnapshot key, string hex, DateTimeOffset? until)
        {
            var digest = Convert.FromHexString(hex);
            entries[BinaryPrimitives.ReadUInt128BigEndian(digest)] = new KeyRingEntry(
                key,
                digest,
                until
            )
            {
                Revision = ring.Revision,
            };
        }
    }

    private sealed record Copy(
        long Revision,
        long ReadAt,
        FrozenDictionary<UInt128, KeyRingEntry> Keys,
        FrozenSet<string> Revoked,
        ProjectTable Projects
    );
}
