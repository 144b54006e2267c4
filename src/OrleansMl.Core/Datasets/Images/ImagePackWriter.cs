using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Datasets.Images;

/// <summary>Writes an image pack and its index. Not thread-safe.</summary>
public sealed class ImagePackWriter : IDisposable
{
    private readonly LocalImagePack _pack;
    private readonly Stream _content;
    private readonly BinaryWriter _index;

    /// <summary>Creates the pack at a path, and its index next to it, with a function that creates files.</summary>
    public ImagePackWriter(string path, Func<string, Stream> create)
    {
        _pack = new LocalImagePack(path, $"{path}.index");
        _content = create(_pack.ContentPath);
        _index = new BinaryWriter(create(_pack.IndexPath));
        _index.Write(PackedImage.Magic);
    }

    /// <summary>The total size of the files added so far.</summary>
    public long Bytes => _content.Position;

    /// <summary>Adds a file and returns its hash, which is computed unless the caller passes it.</summary>
    public string Add(ReadOnlySpan<byte> file, string name, string? hash = null)
    {
        hash ??= ArtifactId.Of(file).Hex;
        new PackedImage(hash, Bytes, file.Length, name).WriteTo(_index);
        _content.Write(file);
        return hash;
    }

    /// <summary>Closes both files and returns their paths.</summary>
    public LocalImagePack Complete()
    {
        Dispose();
        return _pack;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        using (_index)
            _content.Dispose();
    }
}
