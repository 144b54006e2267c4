using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Security;
using OrleansMl.Services.Security;

namespace OrleansMl.Grains.Security;

/// <summary>Registers authentication of grain calls.</summary>
public static class GrainCallGuardSiloBuilderExtensions
{
    /// <summary>
    /// Adds the cluster's keys and, depending on <paramref name="check"/>, filters that authenticate outgoing and incoming calls.
    /// It needs Core's <see cref="TrustServiceCollectionExtensions.AddOrleansMlTrust"/>, <see cref="IClusterKeys"/> and <see cref="IAuditLog"/>.
    /// </summary>
    /// <param name="check">The mode. The caller must resolve <see cref="GrainCallCheck.Auto"/> first.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="check"/> is Auto.</exception>
    public static IServiceCollection AddGrainCallGuard(
        this IServiceCollection services,
        GrainCallCheck check
    )
    {
        ArgumentOutOfRangeException.ThrowIfEqual(check, GrainCallCheck.Auto);
        services.AddOrleansMlTrust();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ClusterKeyRefresh>();
        if (check is GrainCallCheck.Prove or GrainCallCheck.Check)
            services.AddSingleton<IOutgoingGrainCallFilter, SiloProofFilter>();
        if (check == GrainCallCheck.Check)
            services.AddSingleton<IIncomingGrainCallFilter, GrainCallGuard>();
        return services;
    }
}
