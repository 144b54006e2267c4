using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

public static class SearchServiceCollectionExtensions
{
    /// <summary>Registers the hyperparameter search tasks.</summary>
    /// <param name="roles">The silo's roles.</param>
    public static IServiceCollection AddOrleansMlSearch(
        this IServiceCollection services,
        IReadOnlyList<string> roles
    ) =>
        services
            .AddSingleton<PastSearches>()
            .AddSingleton<BlockingRowReader>()
            .AddSingleton<TimeDetection>()
            .AddSingleton<SearchSetup>()
            .AddSingleton<SearchSamples>()
            .AddSingleton<SearchFinalizer>()
            .AddWork<SearchWork>(SearchWork.Kind, rules =>
            {
                // The longest suffix of a trial.
                rules.MaxIdLength = ResourceName.MaxLength - ".t999.99".Length;
                rules.WaitsForComputeSlots = true;
                rules.Version = 2;

                // A search only waits for its trials, which use the training slots.
                rules.Slots = _ => roles.Contains(SiloRoles.Train) ? 4 : 0;
            });
}
