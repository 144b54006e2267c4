namespace OrleansMl.Core.Features;

/// <summary>Puts events in order, however many: what memory doesn't hold waits on disk. Its files go when it is disposed. Not thread-safe.</summary>
public interface IFeatureFileWriter : IDisposable
{
    /// <summary>Adds an event.</summary>
    /// <param name="key">Whose it is.</param>
    /// <param name="content">As <see cref="FeatureEventWriter"/> wrote it.</param>
    void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content);

    /// <summary>Where the file is once it is written.</summary>
    string FilePath { get; }

    /// <summary>What the file says of itself; null: it is not written yet.</summary>
    FeatureFileMetadata? Facts { get; }

    /// <summary>Writes the file, once.</summary>
    FeatureFileMetadata Write(CancellationToken stop);
}
