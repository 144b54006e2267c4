namespace OrleansMl.Core.Features;

/// <summary>Sorts any number of events, spilling to disk as needed. Deletes its files on disposal. Not thread-safe.</summary>
public interface IFeatureFileWriter : IDisposable
{
    /// <param name="content">The event as serialized by <see cref="FeatureEventWriter"/>.</param>
    void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content);

    /// <summary>The output file's path.</summary>
    string FilePath { get; }

    /// <summary>Writes the file, once.</summary>
    /// <param name="isComplete">See <see cref="FeatureFileMetadata.IsComplete"/>.</param>
    FeatureFileMetadata Write(bool isComplete, CancellationToken stop);
}
