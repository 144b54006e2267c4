using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

public static class SearchServiceCollectionExtensions
{
    /// <summary>Registers the hyperparameter search tasks.</summary>
    /// <param name="work">Configures the tasks.</param>
    public static IServiceCollection AddOrleansMlSearch(
        this IServiceCollection services,
        Action<WorkKindRules>? work = null
    ) =>
        services
            .AddSingleton<PastSearches>()
            .AddSingleton<TimeDetection>()
            .AddSingleton<SearchSetup>()
            .AddSingleton<SearchFinalizer>()
            .AddWork<SearchWork>(
                SearchWork.Kind,
                rules =>
                {
                    // The longest suffix of a trial.
                    rules.MaxIdLength = ResourceName.MaxLength - ".t999.99".Length;
                    rules.WaitsForComputeSlots = true;
                    work?.Invoke(rules);
                }
            );
}
