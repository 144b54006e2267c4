using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Flows;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Flows;

internal static class FlowsRegistration
{
    /// <summary>Adds flows, with their triggers and steps.</summary>
    public static void AddFlows(this IServiceCollection services)
    {
        services.AddCheckedOptions<ScheduleOptions>(ScheduleOptions.Section);
        services.AddSingleton<FiringServices>();
        services.AddSingleton<IFlowNotifier, FlowNotifier>();
        services.AddSingleton<FlowTriggerSources>();
        services.AddCheckedOptions<FlowOptions>(FlowOptions.Section);
        services.AddFlowSteps();
        services.AddSingleton<FlowUsages>();
        services.AddSingleton<DeletionRule, FlowRule>();
        services.AddSingleton<UsageSource, FlowDefinitionUsages>();
        services.AddSingleton<UsageSource, TaskUsages>();
    }
}
