namespace OrleansMl.Core.Features;

/// <summary>An immutable file of a view's events by key, paged into memory by the OS on access. Thread-safe.</summary>
public interface IFeatureFile
{
    FeatureLayout Layout { get; }

    FeatureFileMetadata Metadata { get; }

    /// <summary>Returns the position of a key's events, or 0 if the file lacks the key.</summary>
    long Find(ulong hash, ReadOnlySpan<byte> key);

    /// <summary>Returns the events at a position. The block stays valid as long as the file is referenced.</summary>
    FeatureBlock BlockAt(long position);

    /// <summary>Lists the hash and the position of every key.</summary>
    IEnumerable<(ulong Hash, long Position)> ListKeys();

    /// <summary>Prefetches the memory that some reads will need, so that their waits overlap.</summary>
    /// <param name="times">The time of each read.</param>
    /// <param name="age">The age of the oldest events that a read uses.</param>
    void Prefetch(ReadOnlySpan<ulong> hashes, ReadOnlySpan<long> times, long age);

    /// <summary>Loads the whole file into memory if it fits, so that readers do not wait for the disk.</summary>
    void Warm();
}
