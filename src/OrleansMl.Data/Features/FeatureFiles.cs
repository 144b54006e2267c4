using Microsoft.Extensions.Options;
using OrleansMl.Core.Features;

namespace OrleansMl.Data.Features;

/// <summary>
/// A feature file is partitioned by the high bits of the key hash. Each partition holds its keys' blocks and a table of 16-byte entries (hash
/// and block offset), probed from the hash's low bits. The footer holds the table offsets, the metadata and their own offset.
/// </summary>
internal sealed class FeatureFiles(IOptions<DataOptions> options) : IFeatureFiles
{
    /// <summary>The magic bytes at the file's start and end.</summary>
    public static ReadOnlySpan<byte> Mark => "OMLFEAT1"u8;

    /// <summary>Bytes of a table's entry.</summary>
    public const int EntrySize = 2 * sizeof(ulong);

    /// <summary>The trailer size: the table directory's offset and count, the metadata length, and the magic bytes.</summary>
    public const int EndSize = sizeof(long) + (2 * sizeof(int)) + 8;

    public IFeatureFileWriter Create(FeatureLayout layout, long events, bool byContent) =>
        new FeatureFileWriter(
            layout,
            events,
            byContent,
            options.Value.TemporaryDirectory ?? Path.GetTempPath()
        );

    public IFeatureFile Open(string path) => new FeatureFile(path);

    /// <summary>Returns a hash's partition.</summary>
    public static int PartOf(ulong hash, int bits) => bits == 0 ? 0 : (int)(hash >> (64 - bits));
}
