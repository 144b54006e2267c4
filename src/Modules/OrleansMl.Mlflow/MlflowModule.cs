using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Operations;
using OrleansMl.Mlflow.Lifecycle;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Registry;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Mlflow;

/// <summary>Registers MLflow's API.</summary>
public static class MlflowModule
{
    public static SiloModules AddMlflow(this SiloModules modules) =>
        modules.Add<MlflowModels>(module =>
            module
                .Services(AddStores)
                .Services(AddNames)
                .DeferredRoutes(MlflowEndpoints.IsForMlflow, MlflowEndpoints.Map)
        );

    internal static void AddStores(IServiceCollection services) =>
        services
            .AddSingleton<IRegistryStore, SqlRegistryStore>()
            .AddSingleton<ILoggedModelStore, SqlLoggedModelStore>()
            .AddSingleton<ITrackingPurgeListener, ArtifactPurge>();

    internal static void AddNames(IServiceCollection services) =>
        services
            .AddSingleton<IModelRegistry, MlflowModels>()
            .AddSingleton<IErrorExplainer, RegistryNameHints>();
}
