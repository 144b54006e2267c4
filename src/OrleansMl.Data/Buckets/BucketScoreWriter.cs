using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Data.Buckets;

/// <summary>Writes a job's results as a single object, because a bucket cannot replace several objects atomically.</summary>
internal sealed class BucketScoreWriter(IBuckets buckets, IDatasetExporter exporter) : IScoreWriter
{
    public bool Supports(ConnectionType type) => type.IsBucket();

    public async Task WriteAsync(
        ResolvedConnection connection,
        ScoringDestination destination,
        DatasetManifest scores,
        RejectedRows? rejected,
        Func<Task> requireCurrent,
        CancellationToken cancellationToken
    )
    {
        using var bucket = buckets.Open(connection);
        await bucket.UploadAsync(
            ScoringDestinations.ObjectKeyOf(destination),
            ExportAsync(scores, requireCurrent, cancellationToken),
            cancellationToken
        );
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ExportAsync(
        DatasetManifest scores,
        Func<Task> requireCurrent,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var options = new DatasetExportOptions { Format = DatasetExportFormat.Parquet };
        await foreach (var chunk in exporter.ExportAsync(scores, options, cancellationToken))
            yield return chunk;
        await requireCurrent();
    }
}
