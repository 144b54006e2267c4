using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Membership;

/// <summary>Registers the handling of network faults.</summary>
public static class LinkSiloBuilderExtensions
{
    /// <summary>
    /// Adds link probes, the eviction of half-connected silos and the fencing of dead ones. It needs <see cref="Core.Operations.ISiloFence"/>
    /// and <see cref="Core.Operations.ClusterLinks"/>.
    /// </summary>
    /// <param name="timeout">How long a silo may stay half-connected.</param>
    public static ISiloBuilder AddLinkMonitoring(this ISiloBuilder builder, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        services.AddSingleton<ILinkPeers, LinkPeers>();
        services.AddSingleton<OwnActivations>();
        services.AddSingleton<SlowCalls>();
        services.AddSingleton(provider => new Lazy<SiloRelay>(() =>
            ActivatorUtilities.CreateInstance<SiloRelay>(provider)
        ));

        // Orleans creates call filters before the runtime that these need.
        // Probes concern a real network, so they take real time even where an application simulates its clock.
        services.AddSingleton(provider => new Lazy<LinkMonitor>(() =>
            ActivatorUtilities.CreateInstance<LinkMonitor>(provider, timeout, TimeProvider.System)
        ));
        services.AddSingleton(provider => new Lazy<DeadSiloFencing>(() =>
            ActivatorUtilities.CreateInstance<DeadSiloFencing>(provider)
        ));
        services.AddSingleton(provider => new Lazy<DuplicateActivations>(() =>
            ActivatorUtilities.CreateInstance<DuplicateActivations>(provider, TimeProvider.System)
        ));

        AddRestartedPeerCheck(services);
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, LinkLifecycle>();
        services.AddSingleton<IIncomingGrainCallFilter, MembershipGate>();
        builder.AddOutgoingGrainCallFilter<OutageCallFilter>();
        return builder.AddGrainService<LinkService>().AddGrainService<RelayService>();
    }

    private static void AddRestartedPeerCheck(IServiceCollection services)
    {
        // Middleware runs in the order of its registration, and TLS may already be registered.
        services.Insert(
            0,
            ServiceDescriptor.Singleton<IConfigureOptions<SiloConnectionOptions>>(
                new ConfigureOptions<SiloConnectionOptions>(connections =>
                    connections.ConfigureSiloOutboundConnection(outbound =>
                        outbound.Use(
                            RestartedPeerCheck.RecordView(
                                outbound.ApplicationServices.GetRequiredService<IClusterMembershipService>()
                            )
                        )
                    )
                )
            )
        );

        // The check reads what the peer sends, so it must follow any middleware that decrypts.
        services.PostConfigure<SiloConnectionOptions>(connections =>
            connections.ConfigureSiloOutboundConnection(outbound =>
                outbound.UseMiddleware(
                    ActivatorUtilities.CreateInstance<RestartedPeerCheck>(
                        outbound.ApplicationServices,
                        TimeProvider.System
                    )
                )
            )
        );
    }
}
