using Microsoft.Extensions.Options;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Data.Datasets.Splitting;

namespace OrleansMl.Data.Datasets;

/// <summary>Runs a <see cref="ResplitRun"/> with a temporary folder and the dataset's cached statistics.</summary>
internal sealed class DatasetResplitter(
    IShardSink sink,
    ILocalArtifacts local,
    IOptions<DataOptions> options,
    IStatisticsCache? cache = null
) : IDatasetResplitter
{
    public async Task<ResplitResult> ResplitAsync(
        ResplitRequest request,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        var files = new ShardFiles(local, sink, directory.Path, cancellationToken);
        var cached =
            cache is null || request.Policy.Time is null
                ? null
                : await cache.OpenAsync(request.Dataset, cancellationToken);
        return await new ResplitRun(request, limits, files).RunAsync(cached, cancellationToken);
    }
}
