using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Grains.Datasets;
using OrleansMl.Services.Connections;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Datasets.Deletion;
using OrleansMl.Services.Datasets.Sources;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Validation;

namespace OrleansMl.Grains.Datasets;

internal static class DatasetsRegistration
{
    /// <summary>Adds datasets, with their validation and their sources.</summary>
    public static void AddDatasets(this IServiceCollection services)
    {
        services.AddCheckedOptions<DatasetOptions>(DatasetOptions.Section);
        services.TryAddSingleton<DataValidation>();
        services.TryAddSingleton<DatasetRevisions>();
        services.TryAddSingleton<IStatisticsCache, StatisticsCache>();
        services.TryAddSingleton<ImportProtection>();
        services.TryAddSingleton<VersionBlocking>();
        services.TryAddSingleton<ImportTasks>();
        services.TryAddSingleton<GrainExportLimit>();
        services.AddSingleton<DeletionRule, DatasetRule>();

        services.AddCheckedOptions<SourceOptions>(SourceOptions.Section);
        services.AddSingleton<IConnections, ConfiguredConnections>();
        services.AddSingleton<SourceImport>();
        services.AddSingleton<SyncRevisions>();
    }
}
