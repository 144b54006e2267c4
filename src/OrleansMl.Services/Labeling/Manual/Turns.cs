namespace OrleansMl.Services.Labeling.Manual;

/// <summary>Runs asynchronous work one caller at a time, in order of arrival. Unlike a semaphore, it needs no disposal when its owner is evicted.</summary>
internal sealed class Turns
{
    private Task _last = Task.CompletedTask;

    public async Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _last, done.Task);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            return await work();
        }
        finally
        {
            done.SetResult();
        }
    }
}
