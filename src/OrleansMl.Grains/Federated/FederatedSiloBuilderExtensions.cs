using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Grains.Federated.Jobs;
using OrleansMl.Services.Federated;
using OrleansMl.Services.Federated.Selection;

namespace OrleansMl.Grains.Federated;

/// <summary>Registers federated learning on a silo.</summary>
internal static class FederatedSiloBuilderExtensions
{
    /// <summary>Adds the options and services. Orleans discovers the grains automatically.</summary>
    public static ISiloBuilder AddFederatedJobs(this ISiloBuilder builder)
    {
        var services = builder.Services;
        services.AddCheckedOptions<FederatedOptions>(FederatedOptions.Section);
        services.AddFederatedRounds();
        services.AddSingleton<PrivacyGauges>();
        services
            .AddSingleton<CohortDraws>()
            .AddSingleton<RoundCleanup>()
            .AddSingleton<RoundServices>();
        services.AddHostedService<OfferFeed>();
        return builder;
    }
}
