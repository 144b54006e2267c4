using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Probes the database and other silos every second, publishes the result and evicts half-connected silos. Thread-safe.</summary>
/// <param name="timeout">How long a silo may stay half-connected.</param>
internal sealed partial class LinkMonitor(
    ILinkPeers peers,
    ISiloFence fence,
    ClusterLinks links,
    OwnActivations activations,
    SlowCalls calls,
    TimeSpan timeout,
    TimeProvider time,
    ILogger<LinkMonitor> logger
)
{
    private static readonly TimeSpan Period = LinkHistory.Period;

    private readonly Lock _lock = new();
    private readonly LinkTracker _tracker = new(peers.Self, timeout, time, links.IsSuspendable);
    private readonly Channel<byte> _probeRequests = Channel.CreateBounded<byte>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private TaskCompletionSource _updated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _confirmedUntil = long.MaxValue;
    private Task _refresh = Task.CompletedTask;

    public LinkReport Report
    {
        get
        {
            lock (_lock)
                return _tracker.Report;
        }
    }

    /// <summary>Whether the membership was confirmed so recently that calls need not wait for another confirmation.</summary>
    public bool IsConfirmed => time.GetTimestamp() < Volatile.Read(ref _confirmedUntil);

    /// <summary>Whether this silo has given up its grains, and no peer can still serve it state from before a rollback.</summary>
    public bool IsQuiesced
    {
        get
        {
            lock (_lock)
                return _tracker.Suspensions.IsSuspended
                    && _tracker.ArePeersInformed
                    && activations.AreGone;
        }
    }

    /// <summary>Runs until canceled; never throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await ProbePeersAsync(stop);
        await Task.WhenAll(
                time.RepeatAsync(Period, ProbePeersAsync, stop),
                ProbeDatabaseAsync(stop)
            )
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A silo that is shutting down must still serve the calls that deactivate its grains.
        lock (_lock)
            Volatile.Write(ref _confirmedUntil, long.MaxValue);
    }

    /// <summary>Waits for the other silos, or for a database probe sent after this call, to confirm that this silo is a member.</summary>
    /// <exception cref="UnavailableException">Other silos may have taken over this silo's grains.</exception>
    public async Task ConfirmAsync()
    {
        var began = time.GetTimestamp();
        while (true)
        {
            Task updated;
            lock (_lock)
            {
                if (IsConfirmed)
                    return;
                if (links.Status.CutOff is { } reason)
                    throw new UnavailableException($"{reason} Retry the request.")
                    {
                        IsOutage = true,
                    };
                if (_tracker.DatabaseConfirmedAt >= began)
                    return;
                updated = _updated.Task;
            }

            _probeRequests.Writer.TryWrite(0);
            if (LinkView.BrokenAfter - time.GetElapsedTime(began) is not { Ticks: > 0 } left)
                throw new UnavailableException(
                    "A silo that holds part of the requested state can reach neither the database nor all other silos, so the state may be outdated. Retry the request."
                )
                {
                    IsOutage = true,
                };
            await TimedWait.ForAsync(updated, left, time, CancellationToken.None);
        }
    }

    private async Task ProbeDatabaseAsync(CancellationToken stop)
    {
        while (true)
        {
            var sentAt = time.GetTimestamp();
            var isFenced = await fence.ProbeAsync(stop);
            Update(
                () => _tracker.RecordDatabase(sentAt, isFenced, fence.Outdated, fence.WriteProblem),
                stop
            );
            if (isFenced is true && _refresh.IsCompleted)
                _refresh = TryAsync(() => RefreshMembershipAsync(stop));
            if (isFenced is not null && links.IsSuspendable)
                await TryAsync(() => ChangeSuspensionAsync(isFenced.Value, stop));

            // Each tick requests a probe, and so does each call that waits for a confirmation.
            if (isFenced is not false)
                await Task.Delay(Period / 2, time, stop);
            await _probeRequests.Reader.ReadAsync(stop);
        }
    }

    private async Task RefreshMembershipAsync(CancellationToken stop)
    {
        await peers.RefreshAsync(stop);

        bool isDeclaredDead;
        lock (_lock)
            isDeclaredDead = _tracker.IsDeclaredDead;

        // A failover can lose the declaration after the peers have read it. Orleans would then never end this silo.
        if (isDeclaredDead)
            await peers.EvictAsync(peers.Self);
    }

    private async Task ChangeSuspensionAsync(bool isFenced, CancellationToken stop)
    {
        bool isSuspended,
            mayResume;
        lock (_lock)
        {
            isSuspended = _tracker.Suspensions.IsSuspended;
            mayResume = _tracker.MayResume;
        }

        if (isFenced && !isSuspended)
        {
            // The witness may not have finished, and successors must find no write in progress.
            await fence.DrainAsync(stop);
            Update(() => _tracker.Suspensions.Add(peers.Self, _tracker.Suspensions.Epoch), stop);
        }
        else if (mayResume && isFenced && activations.AreGone)
        {
            await fence.ResumeAsync(stop);
        }
        else if (mayResume && !isFenced)
        {
            Update(_tracker.Suspensions.Resume, stop);
            LogResumed();
        }
    }

    private async Task ProbePeersAsync(CancellationToken stop)
    {
        var members = peers.Members;
        var sentAt = time.GetTimestamp();
        SiloAddress[] targets;
        LinkFault? eviction;
        var epoch = 0;
        lock (_lock)
        {
            Update(() => _tracker.SetMembers(members), stop);
            targets = _tracker.StartRound(sentAt, calls.EndPeriod());
            eviction = _tracker.Eviction;
            if (eviction is not null)
            {
                epoch = _tracker.EpochOf(eviction.Silo);
                if (epoch > 0)
                    LogSuspending(_tracker.Describe(eviction).Description, eviction.Silo);
                else
                    LogEvicting(_tracker.Describe(eviction).Description, eviction.Silo);
            }
        }

        _probeRequests.Writer.TryWrite(0);
        foreach (var silo in targets)
            _ = ProbePeerAsync(silo, sentAt, stop);
        if (eviction is not null)
            await TryAsync(() =>
                EvictAsync(eviction.Silo, epoch, stop).WaitAsync(Period, time, stop)
            );
    }

    private async Task EvictAsync(SiloAddress silo, int epoch, CancellationToken stop)
    {
        if (epoch == 0)
        {
            await peers.EvictAsync(silo);
            return;
        }

        await fence.SuspendAsync(silo.ToParsableString(), stop);
        Update(() => _tracker.Suspensions.Add(silo, epoch), stop);
    }

    private async Task ProbePeerAsync(SiloAddress silo, long sentAt, CancellationToken stop)
    {
        try
        {
            var probe = peers.ProbeAsync(silo);
            probe.Ignore();
            if (await probe.WaitAsync(LinkHistory.Validity, time, stop) is { } report)
                Update(() => _tracker.RecordPeer(silo, sentAt, report), stop);
            else
                Update(_tracker.RecordRemoval, stop);
        }
        catch (Exception error)
        {
            LogProbeFailed(silo, error.Message);
            Update(() => _tracker.RecordPeer(silo, sentAt, null), stop);
        }
    }

    private void Update(Action change, CancellationToken stop)
    {
        lock (_lock)
        {
            if (stop.IsCancellationRequested)
                return;

            change();
            links.Update(_tracker.Evaluate());
            var validity = (long)(LinkHistory.Validity.TotalSeconds * time.TimestampFrequency);
            Volatile.Write(ref _confirmedUntil, _tracker.ConfirmedAt + validity ?? long.MinValue);

            _updated.SetResult();
            _updated = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    // The next probe leads to another attempt.
    private async Task TryAsync(Func<Task> operation)
    {
        try
        {
            await operation();
        }
        catch (Exception error)
        {
            LogMembershipFailed(error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Reason} Removing {Silo} from the cluster")]
    private partial void LogEvicting(string reason, SiloAddress silo);

    [LoggerMessage(LogLevel.Warning, "{Reason} Suspending OrleansMl on {Silo}")]
    private partial void LogSuspending(string reason, SiloAddress silo);

    [LoggerMessage(LogLevel.Information, "The links work again, so OrleansMl resumes on this silo")]
    private partial void LogResumed();

    [LoggerMessage(LogLevel.Debug, "Silo {Silo} did not respond to a probe: {Error}")]
    private partial void LogProbeFailed(SiloAddress silo, string error);

    [LoggerMessage(LogLevel.Information, "The membership could not be accessed: {Error}")]
    private partial void LogMembershipFailed(string error);
}
