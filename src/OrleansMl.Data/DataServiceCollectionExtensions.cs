using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.DryRuns;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Features;
using OrleansMl.Data.Buckets;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Datasets.DryRuns;
using OrleansMl.Data.Datasets.Export;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parts;
using OrleansMl.Data.Erasure;
using OrleansMl.Data.Features;

namespace OrleansMl.Data;

/// <summary>Registers import, reading and preview of datasets.</summary>
public static class DataServiceCollectionExtensions
{
    /// <summary>
    /// Adds <see cref="IDatasetImporter"/>, <see cref="IDatasetShardWriter"/>, <see cref="IDatasetReader"/>, <see cref="IDatasetPreview"/> and
    /// <see cref="ITableReader"/>. They need an <see cref="Core.Artifacts.IArtifactStore"/> and an
    /// <see cref="Core.Artifacts.ILocalArtifacts"/>. Options are validated at start.
    /// </summary>
    public static IServiceCollection AddOrleansMlData(
        this IServiceCollection services,
        Action<DataOptions>? configure = null
    )
    {
        var options = services.AddOptions<DataOptions>().ValidateOnStart();
        options.Configure<IServiceProvider>(
            (data, provider) => data.Time = provider.GetService<TimeProvider>() ?? data.Time
        );
        if (configure is not null)
            options.Configure(configure);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<DataOptions>>(
                new OptionsCheck<DataOptions>("Data:")
            )
        );
        services.TryAddSingleton<IShardSink, StoredShardSink>();
        services.TryAddSingleton<IDatasetImporter, DatasetImporter>();
        services.TryAddSingleton<IPartImporter, PartImporter>();
        services.TryAddSingleton<IScratchImporters, ScratchImporters>();
        services.TryAddSingleton<IDatasetResplitter, DatasetResplitter>();
        services.TryAddSingleton<IShardMerger, ShardMerger>();
        services.TryAddSingleton<IRowMatcher, RowMatcher>();
        services.TryAddSingleton<IDatasetReader, ShardReader>();
        services.TryAddSingleton<IDatasetShardWriter, DatasetShards>();
        services.TryAddSingleton<IDatasetShards, DatasetShards>();
        services.TryAddSingleton<IDatasetPreview, ShardPreview>();
        services.TryAddSingleton<IDatasetExporter, DatasetExporter>();
        services.TryAddSingleton<ITableReader, TableReader>();
        services.TryAddSingleton<IParquetCells, ParquetCellSearch>();
        services.TryAddSingleton<ICellParser, CellParser>();
        services.TryAddSingleton<IFeatureFiles, FeatureFiles>();
        return services;
    }

    /// <summary>Adds imports from buckets and scoring into them. They need an <see cref="Core.Connections.Buckets.IBuckets"/>.</summary>
    public static IServiceCollection AddOrleansMlBuckets(this IServiceCollection services) =>
        services
            .AddSingleton<IConnector, BucketConnector>()
            .AddSingleton<IScoreWriter, BucketScoreWriter>();
}
