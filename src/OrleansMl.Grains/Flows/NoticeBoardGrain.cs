using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Flows;

/// <summary>Pushes change notifications to subscribed flows, so that idle flows need not poll.</summary>
[GrainType("notice-board")]
internal sealed class NoticeBoardGrain(
    [PersistentState("notice-board", GrainStorageNames.Default)]
        IPersistentState<NoticeBoardState> storage,
    IGrainContext context,
    ILogger<NoticeBoardGrain> logger
) : Grain, INoticeBoardGrain
{
    private readonly DurableState<NoticeBoardState> _state = new(storage, context, logger);

    public async Task WatchAsync(string flow, CancellationToken cancellationToken)
    {
        if (!_state.Current.Flows.Contains(flow))
            await _state.CommitAsync(
                new NoticeBoardState { Flows = [.. _state.Current.Flows, flow] }
            );
    }

    public async Task ForgetAsync(string flow, CancellationToken cancellationToken)
    {
        if (_state.Current.Flows is [var only] && only == flow)
            await _state.ClearAsync();
        else if (_state.Current.Flows.Contains(flow))
            await _state.CommitAsync(
                new NoticeBoardState
                {
                    Flows = [.. _state.Current.Flows.Where(other => other != flow)],
                }
            );
    }

    public Task TellAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            _state.Current.Flows.Select(flow =>
                GrainFactory.GetGrain<IFlowGrain>(flow).NoticeAsync(cancellationToken)
            )
        );
}
