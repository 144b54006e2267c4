using System.Runtime.CompilerServices;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Grains.Datasets;

/// <summary>Not a stateless worker, because all calls of an enumeration must reach the same activation.</summary>
[GrainType("dataset-export")]
[Immovable]
[Reentrant]
internal sealed class DatasetExportGrain(IDatasetExporter exporter, GrainExportLimit limit)
    : Grain,
        IDatasetExportGrain
{
    // Orleans sends up to 100 elements in one message.
    private const int ChunkBytes = 16 << 10;

    public async IAsyncEnumerable<byte[]> ExportAsync(
        int? version,
        DatasetExportOptions options,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (options is null || !Enum.IsDefined(options.Format))
            throw new InvalidInputException(
                $"format: expected Parquet or Csv, got '{options?.Format}'."
            );

        var manifest = await GrainFactory
            .GetGrain<IDatasetGrain>(this.GetPrimaryKeyString())
            .RequireVersionAsync(version, cancellationToken);

        limit.Enter();
        try
        {
            await foreach (var block in exporter.ExportAsync(manifest, options, cancellationToken))
            {
                for (var start = 0; start < block.Length; start += ChunkBytes)
                    yield return block
                        .Slice(start, Math.Min(ChunkBytes, block.Length - start))
                        .ToArray();
            }
        }
        finally
        {
            limit.Exit();
        }
    }
}
