namespace OrleansMl.Contracts.Extensibility;

/// <summary>
/// A task type that a host adds with <c>AddOrleansMlTask</c>. Each attempt gets a new instance from its own dependency injection scope.
/// </summary>
/// <typeparam name="TInput">A class or record that System.Text.Json can read. Its data annotations are validated.</typeparam>
/// <typeparam name="TResult">A class or record whose JSON has at most 2 MiB. Later flow steps can refer to its properties.</typeparam>
public interface IOrleansMlTask<in TInput, TResult>
    where TInput : class
    where TResult : class
{
    /// <summary>Runs one attempt. Anything done since the last checkpoint may be repeated by the next attempt.</summary>
    /// <param name="input">The submitted document.</param>
    /// <param name="context">The attempt's checkpoints, progress and files.</param>
    /// <param name="cancellationToken">Fires when the task is cancelled or the silo stops.</param>
    /// <exception cref="InvalidInputException">Throw this exception to fail the task without a retry.</exception>
    Task<TResult> RunAsync(TInput input, ITaskContext context, CancellationToken cancellationToken);
}
