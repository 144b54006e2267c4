using OrleansMl.Contracts.Work;

namespace OrleansMl.Services.Work;

/// <summary>Estimates the time left from the rate since a step's first report, which already counts the results of earlier attempts.</summary>
internal sealed class TimeLeft(TimeProvider time)
{
    // Earlier estimates would mostly measure the start.
    private static readonly TimeSpan MinElapsed = TimeSpan.FromSeconds(2);

    private Start? _start;

    public WorkProgress AddTo(WorkProgress progress)
    {
        if (
            _start is not var (first, at)
            || (first.Total, first.Unit) != (progress.Total, progress.Unit)
            || first.Done > progress.Done
        )
        {
            _start = new(progress, time.GetTimestamp());
            return progress;
        }

        var elapsed = time.GetElapsedTime(at);
        return progress.Done < progress.Total && progress.Done > first.Done && elapsed >= MinElapsed
            ? progress with
            {
                SecondsLeft = Math.Ceiling(
                    elapsed.TotalSeconds
                        * (progress.Total.Value - progress.Done)
                        / (progress.Done - first.Done)
                ),
            }
            : progress;
    }

    private sealed record Start(WorkProgress Progress, long At);
}
