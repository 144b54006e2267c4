using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Console.Projects;

/// <summary>Reads how much of their quotas projects use. Resources without a quota are not measured, since storage takes many queries.</summary>
internal sealed class QuotaReader(IProjects projects, IComputeUsage compute, IStorageUsage storage)
{
    /// <summary>Returns the resources for which a project has a quota.</summary>
    public async Task<IReadOnlyList<QuotaUse>> ReadAsync(
        string project,
        CancellationToken cancellationToken
    )
    {
        var quotas = projects.QuotasOf(project);
        var usage = new ProjectUsage
        {
            Compute = quotas is { Slots: null, QueuedTasks: null }
                ? new()
                : await compute.GetAsync(project, cancellationToken),
            StoredBytes = quotas.StoredBytes is null
                ? 0
                : await storage.GetStoredBytesAsync(project, cancellationToken),
        };
        return [.. QuotaUse.Of(quotas, usage).Where(use => use.Limit is not null)];
    }
}
