namespace OrleansMl.Grains.Operations;

/// <summary>Frees the activations of grains that have no state, since callers can name arbitrary grains.</summary>
internal static class UnusedGrainExtensions
{
    /// <summary>How long an activation stays after the last call that found it empty.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Deactivates the grain once such calls have paused, if it is still empty. Use this instead of <c>DeactivateOnIdle</c> wherever the next
    /// call would deactivate the grain again: each deactivation forwards the queued calls, and Orleans rejects a call after two forwards.
    /// </summary>
    public static void DeactivateWhenUnused(this IGrainBase grain, Func<bool> isEmpty)
    {
        if (grain.GrainContext.GetComponent<Countdown>() is { } countdown)
        {
            countdown.Timer.Change(Linger, Timeout.InfiniteTimeSpan);
            return;
        }

        var timer = grain.RegisterGrainTimer(
            () =>
            {
                if (isEmpty())
                    grain.DeactivateOnIdle();
                return Task.CompletedTask;
            },
            new GrainTimerCreationOptions(Linger, Timeout.InfiniteTimeSpan)
        );
        grain.GrainContext.SetComponent(new Countdown(timer));
    }

    private sealed record Countdown(IGrainTimer Timer);
}
