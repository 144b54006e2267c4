using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Flows;

/// <summary>Routes each notification to the grain of its subject.</summary>
internal sealed class FlowNotifier(IGrainFactory grains) : IFlowNotifier
{
    public Task NotifyAsync(string subject, CancellationToken cancellationToken) =>
        grains.GetGrain<INoticeBoardGrain>(subject).TellAsync(cancellationToken);
}
