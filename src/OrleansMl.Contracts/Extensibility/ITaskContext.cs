using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Extensibility;

/// <summary>
/// One attempt of a custom task. The asynchronous methods throw <see cref="OperationCanceledException"/> once the task is cancelled
/// or a newer attempt has taken over. Await each call before you make the next.
/// </summary>
public interface ITaskContext
{
    /// <summary>The task's ID. It is the same in all attempts, so it can serve as an idempotency key.</summary>
    string TaskId { get; }

    /// <summary>The attempt's number, from 1.</summary>
    int Attempt { get; }

    /// <summary>Returns the latest checkpoint of any attempt, or the type's default value if there is none.</summary>
    T? GetCheckpoint<T>();

    /// <summary>Replaces the checkpoint with a value of at most 2 MiB as JSON. It is durable when the call returns.</summary>
    Task SaveCheckpointAsync<T>(T checkpoint)
        where T : notnull;

    /// <summary>Reports progress. Reports are throttled, so you can call this method for every item.</summary>
    Task ReportProgressAsync(long done, long? total = null, string unit = "");

    /// <summary>Stores or replaces an output file, which is kept as long as the task.</summary>
    /// <exception cref="InvalidInputException">The name contains a folder, or does not have 1 to 255 characters.</exception>
    Task SaveFileAsync(string name, Stream content);

    /// <summary>
    /// Checks that the task's project may use a resource. A task's grain calls have the silo's permissions, so call this method for
    /// every name that comes from the input.
    /// </summary>
    /// <exception cref="AccessRefusedException">The resource belongs to another project, which has not shared it for this use.</exception>
    void RequireAccess(ResourceKind kind, string name, bool write = false);
}
