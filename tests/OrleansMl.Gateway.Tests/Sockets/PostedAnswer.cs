namespace OrleansMl.Gateway.Tests.Sockets;

/// <summary>A work item that runs its waiter's continuation inline.</summary>
internal sealed class PostedAnswer : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource _done = new();

    public Task Done => _done.Task;

    public void Execute() => _done.SetResult();
}
