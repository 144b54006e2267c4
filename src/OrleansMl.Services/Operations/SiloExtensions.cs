using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace OrleansMl.Services.Operations;

/// <summary>Finds the task types and strategies that active silos announce in their metadata.</summary>
public sealed class SiloExtensions(
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata
)
{
    internal const string TaskPrefix = "oml.task.";
    internal const string StrategyPrefix = "oml.strategy.";

    // A silo without a name does not run OrleansMl, or its metadata has not arrived yet.
    private IEnumerable<(string Name, SiloMetadata Announced)> Silos =>
        from member in membership.CurrentSnapshot.Members.Values
        where member.Status is SiloStatus.Active
        let name = metadata.NameOf(member.SiloAddress)
        where name is not null
        select (name, metadata.GetSiloMetadata(member.SiloAddress));

    internal IEnumerable<(string Silo, string Type, string Settings)> ListTaskTypes() =>
        from silo in Silos
        from entry in silo.Announced.Metadata
        where entry.Key.StartsWith(TaskPrefix, StringComparison.Ordinal)
        select (silo.Name, entry.Key[TaskPrefix.Length..], entry.Value);

    internal IEnumerable<string> ListSilosWithoutStrategy(string strategy) =>
        from silo in Silos
        where !silo.Announced.Metadata.ContainsKey(StrategyPrefix + strategy)
        select silo.Name;
}
