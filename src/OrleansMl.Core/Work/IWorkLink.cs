using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Work;

/// <summary>
/// An attempt's connection to its task's grain. Calls are retried while the grain moves, and throw <see cref="OperationCanceledException"/>
/// when the attempt must stop.
/// </summary>
public interface IWorkLink
{
    /// <summary>Reports progress. If a JSON checkpoint is included, the report is durable on return.</summary>
    Task ReportAsync(
        WorkProgress progress,
        string? checkpoint,
        CancellationToken cancellationToken
    );

    /// <summary>Stores a file owned by the task.</summary>
    Task<ArtifactId> StoreAsync(string name, Stream content, CancellationToken cancellationToken);

    /// <summary>Changes several of the task's files, and optionally its checkpoint, in one durable write.</summary>
    Task ChangeFilesAsync(
        WorkFileChanges changes,
        string? checkpoint,
        CancellationToken cancellationToken
    );
}
