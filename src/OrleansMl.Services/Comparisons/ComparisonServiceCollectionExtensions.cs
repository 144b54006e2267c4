using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Work;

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
        services.AddWork<EvaluateWork>(
            EvaluateWork.Kind,
            options => (options.Slots, options.Version) = (_ => slots, 2)
        );
        services.AddWork<PromoteWork>(
            PromoteWork.Kind,
            options => (options.Slots, options.WaitsForComputeSlots) = (_ => slots, true)
        );
    }
}
