using OrleansMl.Contracts.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Silo.Tests.Modules.Notes;

internal sealed class NoteRule(NoteStore notes) : DeletionRule("note")
{
    public override string Precedes => DeletionKinds.Model;

    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        Task.FromResult(
            notes.Texts.Keys.Select(name => new ListedResource(new(Kind, name), CreatedAt: default))
        );

    public override Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    ) => Task.FromResult(notes.Texts.ContainsKey(resource.Name) ? new ResourceDescription() : null);

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        Task.FromResult(notes.Texts.TryRemove(resource.Name, out _));
}
