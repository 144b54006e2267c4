namespace OrleansMl.Grains.Flows;

// Wake-ups: the reminder and timers that trigger the next check.
internal abstract partial class FlowGrainBase
{
    private const string ReminderName = "fire";
    private static readonly TimeSpan MaxReminderDelay = TimeSpan.FromDays(1);
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);
    private IGrainTimer? _timer;
    private bool _checkRequested;
    private Task _reminderUpdate = Task.CompletedTask;

    public Task ReceiveReminder(string reminderName, TickStatus status) =>
        AdvanceAsync(CancellationToken.None);

    private Task ScheduleWakeUpAsync()
    {
        // Reminders fire at most once a minute, so a timer checks pending firings sooner while this activation lives.
        if (PendingCheckPeriod is not { } interval || !HasPendingFiring)
        {
            _timer?.Dispose();
            _timer = null;
        }
        else
            _timer ??= this.RegisterGrainTimer(
                CheckPendingAsync,
                new GrainTimerCreationOptions(interval, interval) { KeepAlive = true }
            );

        return SetReminderAsync(_checkRequested ? Now + RetryPeriod : GetNextWakeUp());
    }

    /// <summary>Whether a firing is being submitted, or will start when the previous job ends.</summary>
    private bool HasPendingFiring =>
        State.Starting is not null || (State.Waiting is { } waiting && MayStart(waiting));

    /// <summary>Checks pending firings. The delay after a failed submission doubles, until the reminder's retry comes first.</summary>
    private Task CheckPendingAsync(CancellationToken cancellationToken)
    {
        if (
            State.Starting is { } starting
            && Now - starting.At < TimeSpan.FromSeconds(Math.Pow(2, Math.Min(starting.Tries, 7)))
        )
            return Task.CompletedTask;

        return AdvanceAsync(cancellationToken);
    }

    /// <summary>The timer interval for checking pending firings; null to rely on the reminder, which fires once a minute.</summary>
    protected virtual TimeSpan? PendingCheckPeriod => null;

    /// <summary>Schedules a check for right after this call, or within a minute if the silo fails. Safe to interleave with other calls.</summary>
    protected async Task AdvanceSoonAsync()
    {
        _checkRequested = true;
        await SetReminderAsync(Now + RetryPeriod);
        this.RegisterGrainTimer(
            AdvanceAsync,
            new GrainTimerCreationOptions(TimeSpan.Zero, Timeout.InfiniteTimeSpan)
            {
                KeepAlive = true,
            }
        );
    }

    /// <summary>Returns the time of the next wake-up, or null if none is needed.</summary>
    private DateTimeOffset? GetNextWakeUp()
    {
        if (!Exists)
            return null;
        if (HasPendingFiring)
            return Now + RetryPeriod;
        if (IsPaused)
            return null;
        if (Timetable is not { } timetable || Times(timetable).After(State.Cursor) is not { } due)
            return null;
        return Times(timetable).Jittered(due);
    }

    // Reminder updates are serialized, because a notification may interleave while the reminder is being unregistered.
    private Task SetReminderAsync(DateTimeOffset? until) =>
        _reminderUpdate = SetReminderAfterAsync(_reminderUpdate, until);

    private async Task SetReminderAfterAsync(Task earlier, DateTimeOffset? until)
    {
        await earlier.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );

        if (until is { } time)
        {
            var dueTime = TimeSpan.FromTicks(
                Math.Clamp((time - Now).Ticks, 0, MaxReminderDelay.Ticks)
            );
            await this.RegisterOrUpdateReminder(ReminderName, dueTime, RetryPeriod);
        }
        else if (await this.GetReminder(ReminderName) is { } reminder)
            await this.UnregisterReminder(reminder);
    }
}
