using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Packaging;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Jobs;

// Calls from leaves, gateways and background work.
internal sealed partial class FederatedJobGrain
{
    public async Task<RoundBrief?> GetRoundAsync(int round, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (round == 0 && state.IsClosing() && state.IsBuffered())
        {
            // A buffered update is never late: wait for the next buffer to open.
            return await _polls.WaitAsync(
                _changed.Task,
                StepAttempts.RetryInterval,
                cancellationToken
            )
                ? await GetRoundAsync(round, cancellationToken)
                : null;
        }

        return JobViews.Brief(state, round);
    }

    public Task CountAsync(int round, int leaf, int accepted)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !state.IsIn(RoundPhase.Open, RoundPhase.Sealing))
            return Task.CompletedTask;

        _rounds.Progress.Count(leaf, accepted);
        // This call interleaves with others, so the round is sealed in a separate turn.
        if (state.RoundPhase is RoundPhase.Open && _rounds.Progress.IsFull(state.Round))
            ScheduleAdvance();
        return Task.CompletedTask;
    }

    public Task ThroughAsync(int round, int leaf)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !state.IsIn(RoundPhase.Open))
            return Task.CompletedTask;

        if (_rounds.Progress.FinishSecureLeaf(leaf) && _rounds.Progress.IsFull(state.Round))
            ScheduleAdvance();
        return Task.CompletedTask;
    }

    public Task CountDevicesAsync(int round, string from, DeviceCounts counts)
    {
        if (_state.Current.Round?.Round == round)
            _rounds.Progress.DeviceReports.Take(from, counts);
        return Task.CompletedTask;
    }

    public async Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken)
    {
        if (_state.Current is { Spec: { } spec, Phase: FederatedJobPhase.Preparing, Start: null })
            await new JobPublication(GrainFactory, spec, model).PublishStartAsync(
                cancellationToken
            );
        await _rounds.PreparedAsync(model, cancellationToken);
    }

    public Task SealedAsync(int round, LeafResult leaf, CancellationToken cancellationToken) =>
        _rounds.SealedAsync(round, leaf, cancellationToken);

    public Task CombinedAsync(
        int round,
        CombinedRound result,
        CancellationToken cancellationToken
    ) => _rounds.CombinedAsync(round, result, cancellationToken);

    public Task ReportWaitingAsync(int round, string reason)
    {
        _rounds.Blocked(round, reason);
        return Task.CompletedTask;
    }

    public Task RoundWorkFailedAsync(
        int round,
        string error,
        bool mayRetry,
        CancellationToken cancellationToken
    ) => _rounds.FailedAsync(round, error, mayRetry, cancellationToken);
}
