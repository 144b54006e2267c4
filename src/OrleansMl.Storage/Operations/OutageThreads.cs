using Microsoft.Extensions.Hosting;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Gives the thread pool a spare thread per connection while the database is unreachable. Npgsql cancels a command that timed out over a new
/// connection, and blocks a pool thread until that attempt fails too. The whole process would stall, including its probes.
/// </summary>
internal sealed class OutageThreads(Database database, ClusterLinks? links = null) : IHostedService
{
    private readonly Lock _lock = new();
    private int _added;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        links?.Updated += Adjust;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        links?.Updated -= Adjust;
        SetSpareThreads(0);
        return Task.CompletedTask;
    }

    private void Adjust(object? sender, EventArgs update) =>
        SetSpareThreads(
            links!.Status.LacksDatabase ? database.PoolSize + database.Reserved.PoolSize : 0
        );

    // Relative, because the minimum belongs to the application.
    private void SetSpareThreads(int count)
    {
        lock (_lock)
        {
            if (count == _added)
                return;

            ThreadPool.GetMinThreads(out var workers, out var completionPorts);
            if (ThreadPool.SetMinThreads(workers + count - _added, completionPorts))
                _added = count;
        }
    }
}
