using OrleansMl.Core.Operations;

namespace OrleansMl.Silo.Tests.Applications;

internal sealed class OpenUpgrade : IClusterUpgrade
{
    private volatile bool _isFinished;

    public Task<bool> IsOpenAsync(CancellationToken cancellationToken) =>
        Task.FromResult(!_isFinished);

    public Task FinishAsync(CancellationToken cancellationToken)
    {
        _isFinished = true;
        return Task.CompletedTask;
    }
}
