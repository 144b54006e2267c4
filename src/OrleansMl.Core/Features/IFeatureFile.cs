namespace OrleansMl.Core.Features;

/// <summary>A view's events by key, in a file that never changes and of which the system keeps in memory what is looked at. Thread-safe.</summary>
public interface IFeatureFile
{
    /// <summary>How its events lie.</summary>
    FeatureLayout Layout { get; }

    /// <summary>Finds a key's events. The block is there for as long as somebody refers to the file.</summary>
    bool TryFind(ulong hash, ReadOnlySpan<byte> key, out FeatureBlock block);

    /// <summary>Asks for what <see cref="TryFind"/> will need, so that the memory of several keys is waited for together.</summary>
    void Expect(ReadOnlySpan<ulong> hashes);

    /// <summary>Has all of it brought into memory, if that has room, so that no reader waits for a disk.</summary>
    void Warm();
}
