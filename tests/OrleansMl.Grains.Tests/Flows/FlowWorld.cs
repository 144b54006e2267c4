using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Work;
using OrleansMl.Services.Flows;

namespace OrleansMl.Grains.Tests.Flows;

/// <summary>A cluster that runs flows whose steps count.</summary>
internal static class FlowWorld
{
    public static Task<FlowSnapshot> SetAsync(
        WorkWorld world,
        string document,
        string name = "f"
    ) => Flow(world, name).SetAsync(document, "ada", expected: null, GrainCluster.Cancel);

    public static T Read<T>(WorkSnapshot work) =>
        JsonSerializer.Deserialize<T>(work.Result!, ContractsJson.Options)!;

    public static Task<WorkWorld> StartAsync(
        int slots,
        Action<IServiceCollection>? configure = null
    ) =>
        WorkWorld.StartAsync(services =>
        {
            services.AddOrleansMlFlows(options => options.Slots = _ => slots);
            configure?.Invoke(services);
        });

    public static IFlowGrain Flow(WorkWorld world, string name = "f") =>
        world.Cluster.Grains.GetGrain<IFlowGrain>(name);

    public static async Task<bool> RemindAsync(IFlowGrain flow)
    {
        await flow.AsReference<IRemindable>().ReceiveReminder("fire", default, GrainCluster.Cancel);
        return true;
    }

    public static async Task<IReadOnlyList<string>> RunsAsync(WorkWorld world, string flow = "f") =>
        [
            .. (
                await world.Cluster.Catalog.ListAsync(
                    new CatalogQuery(CatalogKinds.Work, []),
                    GrainCluster.Cancel
                )
            )
                .Select(row => row.Key)
                .Where(run => run.StartsWith($"{flow}.", StringComparison.Ordinal)),
        ];
}
