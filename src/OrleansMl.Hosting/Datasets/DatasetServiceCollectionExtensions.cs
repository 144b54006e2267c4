using Microsoft.Extensions.Options;
using OrleansMl.Core.Operations;
using OrleansMl.Data;
using OrleansMl.Gateway;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Datasets.Parts;
using OrleansMl.Services.Training.Data;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Hosting.Datasets;

internal static class DatasetServiceCollectionExtensions
{
    /// <summary>Adds the file readers, and the tasks that import and validate datasets.</summary>
    public static void AddOrleansMlDatasets(
        this IServiceCollection services,
        SiloConfiguration configuration
    )
    {
        services.AddOrleansMlData(options =>
            configuration.Fill(ConfigurationSections.Data, options)
        );
        services.AddSingleton<ImportParts>();
        services.AddSingleton<LearnableRows>();
        services.AddShardWork<PartShards>(PartShards.Name);
        services.AddWork<ImportWork>(ImportWork.Kind, options =>
        {
            // File and disk errors are reported to the waiting caller without retries.
            options.MaxAttempts = 1;
            options.Slots = provider =>
                configuration.Silo.Roles.Contains(SiloRoles.Gateway)
                    ? provider
                        .GetRequiredService<IOptions<GatewayOptions>>()
                        .Value.MaxConcurrentImports
                    : 0;
        });
        services.AddWork<ValidateWork>(ValidateWork.Kind, options =>
        {
            options.Version = 2;
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Train) ? 2 : 0;
        });
    }
}
