namespace OrleansMl.Core.Features;

/// <summary>An immutable file of a view's events by key, paged into memory by the OS on access. Thread-safe.</summary>
public interface IFeatureFile
{
    FeatureLayout Layout { get; }

    /// <summary>Finds a key's events. The block stays valid as long as the file is referenced.</summary>
    bool TryFind(ulong hash, ReadOnlySpan<byte> key, out FeatureBlock block);

    /// <summary>Prefetches the memory that <see cref="TryFind"/> will need, so that the waits for several keys overlap.</summary>
    void Prefetch(ReadOnlySpan<ulong> hashes);

    /// <summary>Loads the whole file into memory if it fits, so that readers do not wait for the disk.</summary>
    void Warm();
}
