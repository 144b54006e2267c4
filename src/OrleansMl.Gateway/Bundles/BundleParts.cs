using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;

namespace OrleansMl.Gateway.Bundles;

/// <summary>Splits the model files of a bundle that is being written, so that it holds equal tensors once.</summary>
internal sealed class BundleParts(ILocalArtifacts artifacts) : IDisposable
{
    private readonly Stack<IDisposable> _open = [];
    private readonly Dictionary<ArtifactId, Func<Stream>> _parts = [];

    /// <summary>Returns the manifest with layouts if files have parts in common, and otherwise as it is, which more releases read.</summary>
    public async Task<BundleManifest> SplitAsync(
        BundleManifest manifest,
        CancellationToken cancellationToken
    )
    {
        var models = manifest
            .Versions.Where(entry => entry.Version.Pipeline is null)
            .SelectMany(entry => new[] { entry.Version.Onnx, entry.Version.Lineage.Original })
            .OfType<ArtifactId>()
            .Distinct()
            .ToList();
        if (models.Count < 2)
            return manifest;

        List<ArtifactLayout> layouts = [];
        foreach (var id in models)
        {
            if (await SplitAsync(id, cancellationToken) is { } layout)
                layouts.Add(layout);
        }

        return layouts.Sum(layout => layout.GetStoredFiles().Count) == _parts.Count
            ? manifest
            : manifest with
            {
                Format = BundleManifest.SplitFormat,
                Layouts = layouts,
            };
    }

    /// <summary>Opens a part; null if there is no such part. Only one may be read at a time.</summary>
    public Stream? Open(ArtifactId id) => _parts.GetValueOrDefault(id)?.Invoke();

    public void Dispose()
    {
        while (_open.TryPop(out var open))
            open.Dispose();
    }

    private async Task<ArtifactLayout?> SplitAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        var lease = await artifacts.AcquireAsync(id, cancellationToken);
        _open.Push(lease);
        var file = lease.OpenRead();
        _open.Push(file);
        return await ArtifactLayout.SplitAsync(file, AddAsync, cancellationToken);

        async Task<ArtifactId> AddAsync(IReadOnlyList<(long, long)> ranges)
        {
            await using var content = new RangesStream(file, ranges);
            var part = ArtifactId.FromDigest(
                await SHA256.HashDataAsync(content, cancellationToken)
            );
            _parts[part] = () => new RangesStream(file, ranges);
            return part;
        }
    }
}
