using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Comparisons.Shards;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Comparisons;

internal static class ComparisonServiceCollectionExtensions
{
    /// <summary>Adds the tasks that evaluate and promote model versions.</summary>
    public static void AddOrleansMlComparisons(
        this IServiceCollection services,
        IReadOnlyList<string> roles
    )
    {
        var slots = roles.Contains(SiloRoles.Serve) ? 4 : 0;
        services.AddShardWork<ComparisonShards>(ComparisonShards.Name);
        services.AddWork<EvaluateWork>(EvaluateWork.Kind, options =>
        {
            options.Slots = _ => slots;
            options.Version = 3;
        });
        services.AddWork<PromoteWork>(PromoteWork.Kind, options =>
        {
            options.Slots = _ => slots;
            options.WaitsForComputeSlots = true;
            options.Version = 2;
        });
    }
}
