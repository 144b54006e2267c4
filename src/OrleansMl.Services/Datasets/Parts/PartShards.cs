using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Datasets.Parts;

/// <summary>Reads the parts of another silo's import.</summary>
internal sealed class PartShards(IPartImporter importer, ILocalArtifacts artifacts)
    : IShardWork<DatasetImportRequest, PartFile[], PartResult>
{
    public const string Name = "import";

    public string Kind => Name;

    public Task<IShardWorker<PartFile[], PartResult>> OpenAsync(
        DatasetImportRequest job,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IShardWorker<PartFile[], PartResult>>(new Worker(importer, artifacts, job));

    private sealed class Worker(
        IPartImporter importer,
        ILocalArtifacts artifacts,
        DatasetImportRequest request
    ) : IShardWorker<PartFile[], PartResult>
    {
        public async Task<PartResult> RunAsync(
            PartFile[] shard,
            CancellationToken cancellationToken
        )
        {
            List<IArtifactLease> leases = [];
            try
            {
                foreach (var file in shard)
                    leases.Add(
                        await artifacts.AcquireAsync(file.Content!.Value, cancellationToken)
                    );

                var files = shard.Zip(leases, (file, lease) =>
                    file.File with
                    {
                        Path = lease.Path,
                    }
                );
                return new(
                    await importer.ReadPartAsync(
                        request with
                        {
                            Files = [.. files],
                        },
                        progress: null,
                        cancellationToken
                    )
                );
            }
            finally
            {
                leases.ForEach(lease => lease.Dispose());
            }
        }

        public void Dispose() { }
    }
}
