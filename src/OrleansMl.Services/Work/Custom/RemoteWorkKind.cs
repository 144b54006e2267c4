using System.Diagnostics;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.Custom;

/// <summary>A custom task type that only other silos have. They validate its documents and run its attempts.</summary>
internal sealed class RemoteWorkKind(
    string name,
    TaskTypeOptions options,
    IReadOnlyList<string> silos
) : CustomWorkKind(name, options)
{
    public IReadOnlyList<string> Silos => silos;

    public override IReadOnlyList<string> ResultFields => [];

    public override void Check(string document) => TaskInput.Parse(Name, document);

    public override Task<string> RunAsync(
        IServiceProvider services,
        WorkStart start,
        IWorkLink link,
        CancellationToken stop
    ) => throw new UnreachableException($"This silo offers no slots for '{Name}' tasks.");
}
