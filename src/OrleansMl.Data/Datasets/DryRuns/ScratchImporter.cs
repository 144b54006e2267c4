using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.DryRuns;

namespace OrleansMl.Data.Datasets.DryRuns;

/// <summary>Runs the real importer against a temporary folder, so that a dry run gives the same result as the import.</summary>
internal sealed class ScratchImporter(ILocalArtifacts stored, IOptions<DataOptions> options)
    : IScratchImporter,
        IShardSink
{
    private readonly ImportDirectory _directory = new(
        options.Value.TemporaryDirectory ?? Path.GetTempPath()
    );

    public Task<DatasetImportResult> ImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    ) =>
        new DatasetImporter(
            this,
            new DatasetResplitter(this, this, options),
            this,
            options
        ).ImportAsync(request, progress, cancellationToken);

    public async Task<(ArtifactId Id, long Bytes)> StoreAsync(
        FileStream shard,
        CancellationToken cancellationToken
    )
    {
        var id = ArtifactId.FromDigest(await SHA256.HashDataAsync(shard, cancellationToken));
        shard.Position = 0;

        await using var copy = File.Create(PathOf(id));
        await shard.CopyToAsync(copy, cancellationToken);
        return (id, shard.Length);
    }

    public Task<IArtifactLease> AcquireAsync(ArtifactId id, CancellationToken cancellationToken) =>
        File.Exists(PathOf(id))
            ? Task.FromResult<IArtifactLease>(new Lease(PathOf(id)))
            : stored.AcquireAsync(id, cancellationToken);

    public void Dispose() => _directory.Dispose();

    private string PathOf(ArtifactId id) => Path.Combine(_directory.Path, id.Hex);

    private sealed record Lease(string Path) : IArtifactLease
    {
        public Stream OpenRead() => File.OpenRead(Path);

        // The file lives as long as the folder.
        public void Dispose() { }
    }
}
