using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Simulation;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Federated;

/// <summary>The parts of federated learning that need the host: its worker processes and its configuration.</summary>
internal static class FederatedWorkerTasks
{
    public static void Register(IServiceCollection services)
    {
        services.AddWork<PackageWork>(PackageRequest.Kind, options => options.Slots = _ => 0);
        services.AddWork<SimulationSlotWork>(SimulationSlotTask.Kind, options =>
        {
            options.Slots = _ => 0;
            options.KeepFor = TimeSpan.FromDays(1);
        });

        // Use the common binder, which accepts comma-separated lists.
        services
            .AddOptions<DeviceOptions>()
            .Configure<SiloConfiguration>(
                (options, configuration) => configuration.Fill(DeviceOptions.Section, options)
            );
    }
}
