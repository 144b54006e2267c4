using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using Orleans.TestingHost;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Grains.Tests.Scaling;

internal static class ScaleOut
{
    public static T Get<T>(this InProcessSiloHandle silo)
        where T : notnull => silo.ServiceProvider.GetRequiredService<T>();

    /// <summary>Returns the silo on which a grain is active.</summary>
    public static SiloAddress? SiloOf(this GrainCluster cluster, IAddressable grain) =>
        cluster.ActivationOf(grain)?.Address.SiloAddress;

    public static IGrainContext? ActivationOf(this GrainCluster cluster, IAddressable grain) =>
        cluster.Inner.TryGetGrainContext(grain.GetGrainId(), out var context) ? context : null;
}
