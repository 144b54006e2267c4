namespace OrleansMl.Services.Operations;

/// <summary>Lets a loop continue while some of the tasks that it started are running. Disposal waits for all of them. Not thread-safe.</summary>
/// <param name="limit">The most tasks that the loop leaves behind.</param>
public sealed class OverlappedTasks(int limit) : IAsyncDisposable
{
    private readonly Queue<Task> _running = [];

    /// <summary>Adds a task, and waits until the limit is kept. Throws the error of an earlier task.</summary>
    public async Task AddAsync(Task task)
    {
        _running.Enqueue(task);
        while (_running.TryPeek(out var oldest) && (oldest.IsCompleted || _running.Count > limit))
            await _running.Dequeue();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await Task.WhenAll(_running);
}
