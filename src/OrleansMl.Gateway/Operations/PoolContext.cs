namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Keeps continuations on the thread pool. A silo completes socket operations inline on its I/O threads, which saves inference requests a
/// thread switch; anything slower than a small model runs here instead.
/// </summary>
internal sealed class PoolContext : SynchronizationContext
{
    private static readonly PoolContext Instance = new();

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state) =>
        ThreadPool.UnsafeQueueUserWorkItem(
            static work => Run(work.Callback, work.State),
            (Callback: d, State: state),
            preferLocal: false
        );

    /// <inheritdoc/>
    public override void Send(SendOrPostCallback d, object? state) => Run(d, state);

    /// <inheritdoc/>
    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Runs work to completion on the thread pool. The awaiter resumes without this context.</summary>
    public static Task RunAsync<T>(Func<T, Task> work, T state)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ThreadPool.QueueUserWorkItem(
            static hop => Run(static hop => _ = CompleteAsync((Hop<T>)hop!), hop),
            new Hop<T>(work, state, done),
            preferLocal: false
        );
        return done.Task;
    }

    private static async Task CompleteAsync<T>(Hop<T> hop)
    {
        try
        {
            await hop.Work(hop.State);
            hop.Done.SetResult();
        }
        catch (Exception e)
        {
            hop.Done.SetException(e);
        }
    }

    private static void Run(SendOrPostCallback callback, object? state)
    {
        var before = Current;
        SetSynchronizationContext(Instance);
        try
        {
            callback(state);
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    private sealed record Hop<T>(Func<T, Task> Work, T State, TaskCompletionSource Done);
}
