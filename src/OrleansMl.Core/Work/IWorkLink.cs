using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Work;

/// <summary>An attempt's way to its work's grain. Each call is repeated while the grain moves, and throws <see cref="OperationCanceledException"/> when the attempt is to stop.</summary>
public interface IWorkLink
{
    /// <summary>Tells of progress; with a checkpoint, JSON, it is durable when this returns.</summary>
    Task ReportAsync(
        WorkProgress progress,
        string? checkpoint,
        CancellationToken cancellationToken
    );

    /// <summary>Stores a file of the work's.</summary>
    Task<ArtifactId> StoreAsync(string name, Stream content, CancellationToken cancellationToken);

    /// <summary>Changes several of the task's files, and optionally its checkpoint, in one durable write.</summary>
    Task ChangeFilesAsync(
        WorkFileChanges changes,
        string? checkpoint,
        CancellationToken cancellationToken
    );
}
