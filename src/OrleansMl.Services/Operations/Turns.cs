namespace OrleansMl.Services.Operations;

/// <summary>Runs asynchronous work one caller at a time, in order of arrival. Unlike a semaphore, it needs no disposal when its owner is evicted.</summary>
internal sealed class Turns
{
    private Task _last = Task.CompletedTask;

    public async Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        using var turn = await EnterAsync();
        cancellationToken.ThrowIfCancellationRequested();
        return await work();
    }

    /// <summary>Waits for the caller's turn, which lasts until the result is disposed.</summary>
    public async Task<IDisposable> EnterAsync()
    {
        var turn = new Turn();
        await Interlocked.Exchange(ref _last, turn.Task);
        return turn;
    }

    private sealed class Turn()
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously),
            IDisposable
    {
        public void Dispose() => TrySetResult();
    }
}
