using OrleansMl.Core.Operations;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Flows;

namespace OrleansMl.Hosting.Flows;

internal static class WorkflowServiceCollectionExtensions
{
    /// <summary>Adds flows, and the service that wakes their schedules when the clock jumps.</summary>
    public static void AddOrleansMlWorkflows(
        this IServiceCollection services,
        IReadOnlyList<string> roles
    )
    {
        services.AddHostedService<ClockJumps>();

        // A flow run only waits for its steps, so high concurrency is cheap.
        services.AddOrleansMlFlows(options =>
        {
            options.Slots = _ => roles.Contains(SiloRoles.Gateway) ? 16 : 0;
            options.MaxAttempts = 10;
            options.InheritsOwner = true;
        });
    }
}
