namespace OrleansMl.Grains.Schedules;

// Wake-ups: the reminder and timers that trigger the next check.
internal abstract partial class FiringGrain<TState>
{
    protected Task ScheduleWakeUpAsync()
    {
        // Reminders fire at most once a minute, so a timer checks pending firings sooner while this activation lives.
        if (Haste is not { } interval || State.Firing is { Starting: null, Waiting: null })
        {
            _timer?.Dispose();
            _timer = null;
        }
        else
            _timer ??= this.RegisterGrainTimer(
                AdvanceAsync,
                new GrainTimerCreationOptions(interval, interval) { KeepAlive = true }
            );

        return SetReminderAsync(_checkRequested ? Now + RetryPeriod : GetNextWakeUp());
    }

    /// <summary>The timer interval for checking pending firings; null to rely on the reminder, which fires once a minute.</summary>
    protected virtual TimeSpan? Haste => null;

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
        if (!IsThere)
            return null;
        if (
            State.Firing.Starting is not null
            || (State.Firing.Waiting is { } waiting && MayStart(waiting))
        )
            return Now + RetryPeriod;
        if (IsPaused)
            return null;
        if (
            Timetable is not { } timetable
            || Times(timetable).After(State.Firing.Cursor) is not { } due
        )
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
