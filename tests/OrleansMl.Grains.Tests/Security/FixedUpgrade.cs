using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Tests.Security;

internal sealed class FixedUpgrade(bool isOpen) : IClusterUpgrade
{
    public Task<bool> IsOpenAsync(CancellationToken cancellationToken) => Task.FromResult(isOpen);

    public Task FinishAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
