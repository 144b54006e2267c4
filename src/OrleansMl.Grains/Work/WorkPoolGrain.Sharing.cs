using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

// Online runs, which take turns with other work.
internal sealed partial class WorkPoolGrain
{
    private bool _isCheckingTopics;

    public Task<bool> YieldAsync(TrainingRunId run, CancellationToken cancellationToken) =>
        Task.FromResult(
            _leasing.TryYield(new WorkKey(WorkKey.RunType, run.Value), time.GetUtcNow())
        );

    public Task SuspendAsync(
        TrainingRunId run,
        string topic,
        string position,
        CancellationToken cancellationToken
    )
    {
        _leasing.Suspend(new WorkKey(WorkKey.RunType, run.Value), new(topic, position));
        return Task.CompletedTask;
    }

    private async Task ResumeRunsAsync()
    {
        if (_isCheckingTopics || _leasing.Suspended.Count == 0)
            return;

        _isCheckingTopics = true;
        foreach (var (work, awaited) in _leasing.Suspended.ToList())
        {
            if (
                events is null
                || !_leasing.Knows(work)
                || await awaited.MayHaveArrivedAsync(events, _stopped)
            )
                _leasing.Resume(work);
        }
        _isCheckingTopics = false;
        RequestDispatch();
    }
}
