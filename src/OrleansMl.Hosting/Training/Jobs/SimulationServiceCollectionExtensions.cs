using OrleansMl.Contracts;
using OrleansMl.Core.Federated.Simulation;
using OrleansMl.Services.Federated.Simulation;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training.Jobs;

/// <summary>Registers the task types of federated simulations.</summary>
internal static class SimulationServiceCollectionExtensions
{
    // A simulation's own task only hands out devices.
    private const int ConcurrentSimulations = 16;

    /// <param name="isGateway">Whether the silo has the gateway role. Only such silos know the open rounds.</param>
    public static IServiceCollection AddSimulations(
        this IServiceCollection services,
        bool isGateway
    ) =>
        services
            .AddSingleton<LocalSimulationSlots>()
            .AddSingleton<SimulationAccelerator>()
            .AddWork<SimulationWork>(SimulationTask.Kind, options =>
            {
                options.Slots = _ => isGateway ? ConcurrentSimulations : 0;
                options.WaitsForComputeSlots = true;
                options.ReplacesFiles = true;
                options.MaxIdLength = ResourceName.MaxLength - ".256".Length;
            })
            .AddWork<SimulationSlotWork>(SimulationSlotTask.Kind, options =>
            {
                options.Slots = _ => 0;
                options.KeepFor = TimeSpan.FromDays(1);
            });
}
