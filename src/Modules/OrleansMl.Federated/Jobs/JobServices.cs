using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Jobs;

/// <summary>Registers what the grains of federated jobs need, except their stores.</summary>
internal static class JobServices
{
    public static void Add(IServiceCollection services)
    {
        services.AddFederatedRounds();
        services.TryAddSingleton<FederatedSubmission>();
        services.AddSingleton<CustomStrategies>();
        services.AddSingleton<PrivacyGauges>();
        services.AddSingleton<CohortDraws>();
        services.AddSingleton<RoundCleanup>();
        services.AddSingleton<RoundServices>();
        services.AddHostedService<OfferFeed>();
    }
}
