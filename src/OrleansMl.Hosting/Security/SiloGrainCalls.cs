using OrleansMl.Core.Security;
using OrleansMl.Grains.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Upgrades;

namespace OrleansMl.Hosting.Security;

/// <summary>Configures authorization of incoming grain calls.</summary>
internal static class SiloGrainCalls
{
    /// <summary>Adds the cluster's keys, the grain call guard and the filter that must follow it.</summary>
    public static void UseGrainCallGuard(this ISiloBuilder silo, SiloConfiguration configuration)
    {
        var options = new ClusterTokenOptions();
        configuration.Fill(ClusterTokenOptions.Section, options);
        silo.Services.AddOptions<ClusterTokenOptions>()
            .Configure(bound => configuration.Fill(ClusterTokenOptions.Section, bound));
        silo.Services.AddGrainCallGuard(Decide(options.GrainCalls, configuration));
        MessageUpgradeFilter.AddTo(silo);
    }

    /// <summary>Resolves <see cref="GrainCallCheck.Auto"/>. Checks are off on a single development machine, where nothing else requires credentials either.</summary>
    public static GrainCallCheck Decide(GrainCallCheck requested, SiloConfiguration configuration)
    {
        if (requested != GrainCallCheck.Auto)
            return requested;
        return configuration.IsLocalOnly ? GrainCallCheck.Off : GrainCallCheck.Check;
    }
}
