using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>
/// A kind of long-running task. <see cref="WorkServiceCollectionExtensions.AddWork{TWork}"/> provides queueing, slots, numbered attempts,
/// cancellation, crash recovery, and progress in <c>oml</c>, HTTP and the console.
/// </summary>
/// <typeparam name="TDocument">The task's input. If its properties declare keys, users may submit it; otherwise only silos can.</typeparam>
/// <typeparam name="TResult">The result and checkpoint type, stored as at most 1 MiB of JSON. Larger data belongs in a file.</typeparam>
public interface IWork<TDocument, TResult>
    where TDocument : class
    where TResult : class
{
    /// <summary>How the tasks are shown and deleted.</summary>
    static virtual WorkTraits Traits => WorkTraits.Default;

    /// <summary>
    /// Runs the task, resuming from any checkpoint. An exception ends the attempt. Throw <see cref="Contracts.InvalidInputException"/> for
    /// unusable input, which is never retried.
    /// </summary>
    /// <param name="stop">Signals cancellation or silo shutdown. After a shutdown, another silo resumes from the last checkpoint.</param>
    Task<TResult> RunAsync(WorkContext<TDocument, TResult> work, CancellationToken stop);
}
