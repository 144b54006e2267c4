using Orleans.Runtime;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

/// <summary>Fails as if a silo were down, until the attempt number reaches the count target.</summary>
internal sealed class DeadSiloCallWork : IWork<CountWork.Request, CountWork.Progress>
{
    public Task<CountWork.Progress> RunAsync(
        WorkContext<CountWork.Request, CountWork.Progress> work,
        CancellationToken stop
    ) =>
        work.Attempt < work.Document.To
            ? throw new SiloUnavailableException("The target silo became unavailable.")
            : Task.FromResult(new CountWork.Progress([work.Attempt]));
}
