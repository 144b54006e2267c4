using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work.Custom;

namespace OrleansMl.Services.Work;

/// <summary>The cluster's task types: this silo's, and the custom types of the other active silos.</summary>
public sealed class WorkKinds(IEnumerable<WorkKind> local, SiloExtensions extensions)
{
    /// <summary>Lazy, so that looking up one of this silo's types does not read the membership.</summary>
    public IEnumerable<WorkKind> All
    {
        get
        {
            foreach (var kind in local)
                yield return kind;

            var remote = extensions
                .ListTaskTypes()
                .Where(announced => local.All(kind => kind.Name != announced.Type))
                .GroupBy(announced => announced.Type);
            foreach (var type in remote)
                yield return new RemoteWorkKind(
                    type.Key,
                    JsonSerializer.Deserialize<TaskTypeOptions>(
                        type.First().Settings,
                        ContractsJson.Options
                    )!,
                    [.. type.Select(announced => announced.Silo)]
                );
        }
    }

    /// <summary>Returns null if no active silo has the type.</summary>
    public WorkKind? Find(string name) => All.FirstOrDefault(kind => kind.Name == name);

    /// <summary>Returns the default traits for a custom or unknown type.</summary>
    public WorkTraits TraitsOf(string name) =>
        local.FirstOrDefault(kind => kind.Name == name)?.Traits ?? WorkTraits.Default;
}
