using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansMl.Grains.Datasets;
using OrleansMl.Grains.Flows;
using OrleansMl.Grains.Models;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Reports;
using OrleansMl.Grains.Scaling;
using OrleansMl.Grains.Scoring;
using OrleansMl.Grains.Security;
using OrleansMl.Grains.Serving;
using OrleansMl.Grains.Training;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Comparisons.Forecasts;
using OrleansMl.Services.Maintenance;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Recommendations;

namespace OrleansMl.Grains;

/// <summary>Registers the grains on a silo.</summary>
public static class GrainsSiloBuilderExtensions
{
    /// <summary>Adds the kernel's grains and their services.</summary>
    /// <remarks>
    /// The silo must also provide grain storage named <see cref="Core.Operations.GrainStorageNames.Default"/>, silo metadata
    /// (<see cref="Core.Operations.SiloMetadataKeys"/>), a <see cref="TimeProvider"/>,
    /// the catalog, artifact references and the metrics store. The serve role also requires local artifacts, the artifact store and
    /// an inference engine; the train role requires a worker supervisor.
    /// </remarks>
    public static ISiloBuilder AddOrleansMlGrains(this ISiloBuilder builder)
    {
        var services = builder.Services;
        OwnAssemblies.Add(services, typeof(GrainTypeNames).Assembly);
        OwnAssemblies.Add(services, typeof(GrainsSiloBuilderExtensions).Assembly);
        services.AddSingleton<LongPoll>();
        services.AddSingleton(CachedInterfaceTypes.CreateResolver);
        services.AddStorageMaintenance();

        services.AddAccess();
        services.AddTasks();
        services.AddDatasets();
        services.AddTraining();
        services.AddModels();
        services.AddPlacement();
        builder.AddServing();
        services.AddForecasts().AddRecommendations();
        services.AddMonitoring();
        services.AddReviews();
        services.AddScoring();
        services.AddFlows();

        builder.AddOutgoingGrainCallFilter<MessageSizeFilter>();
        builder.AddIncomingGrainCallFilter<DatabaseErrorFilter>();
        services.Configure<ExceptionSerializationOptions>(DatabaseErrorFilter.AllowOwnExceptions);
        return builder;
    }
}
