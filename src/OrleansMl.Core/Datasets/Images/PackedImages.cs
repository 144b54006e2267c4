namespace OrleansMl.Core.Datasets.Images;

/// <summary>Reads images from local packs. It keeps only the indexes in memory and holds no file open. Thread-safe.</summary>
/// <param name="packs">The packs.</param>
/// <param name="open">Opens one of their paths as a seekable stream.</param>
public sealed class PackedImages(IReadOnlyList<LocalImagePack> packs, Func<string, Stream> open)
    : IImageFiles
{
    private readonly Lazy<Dictionary<string, (string Pack, PackedImage Image)>> _entries = new(() =>
    {
        Dictionary<string, (string, PackedImage)> entries = [];
        foreach (var pack in packs)
        foreach (var image in PackedImage.ReadIndex(open(pack.IndexPath)))
            entries.TryAdd(image.Hash, (pack.ContentPath, image));
        return entries;
    });

    /// <inheritdoc/>
    public byte[] Read(string hash)
    {
        var (pack, image) = Find(hash);
        using var file = open(pack);
        file.Position = image.Offset;
        var bytes = GC.AllocateUninitializedArray<byte>(image.Length);
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>Returns the name under which an image was first imported.</summary>
    public string NameOf(string hash) => Find(hash).Image.Name;

    internal (string Pack, PackedImage Image) Find(string hash) =>
        _entries.Value.TryGetValue(hash, out var entry)
            ? entry
            : throw new InvalidDataException(
                $"A row refers to the image {hash}, which is not among the dataset's stored image files."
            );
}
