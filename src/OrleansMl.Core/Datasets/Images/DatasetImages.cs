using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Core.Datasets.Images;

/// <summary>The image files of a dataset version, kept on this machine until disposed. Reading is thread-safe and blocks.</summary>
public sealed class DatasetImages : IImageFiles, IDisposable
{
    private readonly List<IArtifactLease> _leases = [];
    private readonly List<LocalImagePack> _packs = [];
    private readonly PackedImages _images;

    private DatasetImages() => _images = new PackedImages(_packs, Open);

    /// <summary>The fetched packs.</summary>
    public IReadOnlyList<LocalImagePack> Packs => _packs;

    /// <summary>Fetches all images of a version. A version without image files costs nothing.</summary>
    public static Task<DatasetImages> OpenAsync(
        ILocalArtifacts artifacts,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    ) => OpenAsync(artifacts, dataset.ImagePacks, hashes: null, cancellationToken);

    /// <summary>Fetches only the packs of a version that hold the given images. Null hashes are skipped.</summary>
    public static Task<DatasetImages> OpenAsync(
        ILocalArtifacts artifacts,
        DatasetManifest dataset,
        IEnumerable<string?> hashes,
        CancellationToken cancellationToken
    ) => OpenAsync(artifacts, dataset.ImagePacks, hashes, cancellationToken);

    /// <summary>Fetches the packs that hold the given images, or all packs if <paramref name="hashes"/> is null.</summary>
    public static async Task<DatasetImages> OpenAsync(
        ILocalArtifacts artifacts,
        IReadOnlyList<ImagePack>? packs,
        IEnumerable<string?>? hashes,
        CancellationToken cancellationToken
    )
    {
        var wanted = hashes?.OfType<string>().ToHashSet();
        var images = new DatasetImages();
        try
        {
            foreach (var pack in (packs ?? []).TakeWhile(_ => wanted is not { Count: 0 }))
            {
                var index = await FetchAsync(pack.Index);
                var before = wanted?.Count;
                wanted?.ExceptWith(
                    PackedImage.ReadIndex(images.Open(index)).Select(image => image.Hash)
                );
                if (wanted is null || wanted.Count < before)
                    images._packs.Add(new LocalImagePack(await FetchAsync(pack.Content), index));
            }
            return images;
        }
        catch
        {
            images.Dispose();
            throw;
        }

        async Task<string> FetchAsync(ArtifactId artifact)
        {
            images._leases.Add(await artifacts.AcquireAsync(artifact, cancellationToken));
            return images._leases[^1].Path;
        }
    }

    /// <inheritdoc/>
    public byte[] Read(string hash) => _images.Read(hash);

    /// <summary>Returns the name under which an image was first imported.</summary>
    public string NameOf(string hash) => _images.NameOf(hash);

    /// <summary>Returns an image's size in bytes.</summary>
    public int LengthOf(string hash) => _images.Find(hash).Image.Length;

    /// <inheritdoc/>
    public void Dispose() => _leases.ForEach(lease => lease.Dispose());

    private Stream Open(string path) => _leases.FindLast(lease => lease.Path == path)!.OpenRead();
}
