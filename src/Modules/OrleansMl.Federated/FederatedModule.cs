using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Lifecycle;
using OrleansMl.Federated.Packaging;
using OrleansMl.Federated.Protocol.Grpc;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Simulation;
using OrleansMl.Federated.Stores;
using OrleansMl.Gateway.Lineage;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Serving.Grpc;
using OrleansMl.Grains.Work;

namespace OrleansMl.Federated;

/// <summary>Registers federated learning.</summary>
public static class FederatedModule
{
    // A simulation's own task only hands out devices.
    private const int ConcurrentSimulations = 16;

    /// <param name="addWorkerTasks">Adds the task types that package models and train simulated devices. They run a worker process, which only the host can start.</param>
    public static SiloModules AddFederation(
        this SiloModules modules,
        Action<IServiceCollection> addWorkerTasks
    ) =>
        modules.Add<FederatedJobGrain>(module =>
            module
                .Assembly<RoundOffer>()
                .Options<FederatedOptions>(
                    FederatedOptions.Section,
                    after: TrainingPoolOptions.Section
                )
                .Services(services => services.AddFederatedStores())
                .Services(JobServices.Add)
                .Services(FederatedEndpoints.Add)
                .Services(AddDevices)
                .Services(addWorkerTasks)
                .Work<SimulationWork>(SimulationTask.Kind, HandOutDevices)
                .HttpServices(AddStartupFilters)
                .Routes(MapRoutes, after: LineageEndpoints.Map)
                .DeferredRoutes(GrpcEndpoints.IsGrpc, DeviceGrpcService.MapService)
                .DeletionRule<FederatedJobRule>()
                .Usages<FederatedJobUsages>()
                .ModelAttachment<ModelDevices>()
                .ModelEffects<DeviceEffects>()
        );

    private static void AddDevices(IServiceCollection services) =>
        services
            .AddSingleton<PackageStarts>()
            .AddSingleton<IDevicePackages, DevicePackages>()
            .AddSingleton<LocalSimulationSlots>()
            .AddSingleton<SimulationAccelerator>()
            .AddHostedService<ForgottenDeviceRetention>();

    private static void AddStartupFilters(IServiceCollection services) =>
        services
            .AddAlias<IStartupFilter, DeviceRecognition>()
            .AddSingleton<IStartupFilter, DeviceOrigins>();

    private static void MapRoutes(IEndpointRouteBuilder routes)
    {
        DeviceEndpoints.Map(routes);
        DeviceGrpcService.MapProto(routes);
        FederatedJobEndpoints.Map(routes);
        FederatedDeviceEndpoints.Map(routes);
        PublicationEndpoints.Map(routes);
        SimulationEndpoint.Map(routes);
    }

    // Only gateways know the open rounds.
    private static void HandOutDevices(WorkKindRules rules, IReadOnlyList<string> roles)
    {
        rules.Slots = _ => roles.Contains(SiloRoles.Gateway) ? ConcurrentSimulations : 0;
        rules.WaitsForComputeSlots = true;
        rules.ReplacesFiles = true;
        rules.MaxIdLength = ResourceName.MaxLength - ".256".Length;
    }
}
