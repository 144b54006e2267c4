using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Grains.Scaling;

/// <summary>
/// Counts the calls to this silo's <see cref="IMovableGrain"/>s and moves the busiest to less busy silos. Calls drive every step, so an idle
/// silo does nothing. Thread-safe.
/// </summary>
/// <remarks>
/// Orleans' activation rebalancer evens out activation counts instead of load. It moves arbitrary activations, including idle ones and
/// those of a hosting application, and runs on timers.
/// </remarks>
internal sealed partial class GrainRebalancer(
    Lazy<PeerReports> peers,
    IOptions<RebalancingOptions> options,
    TimeProvider time,
    ILogger<GrainRebalancer> logger
) : IIncomingGrainCallFilter
{
    private readonly Lock _gate = new();
    private List<GrainLoad> _called = [];
    private long _period;
    private long _periodStartedAt = time.GetTimestamp();
    private double _callsPerSecond;
    private bool _hasMoved;

    /// <summary>The round of planning that started last.</summary>
    public Task Planning { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the rate of calls to this silo's movable grains in the last period.</summary>
    public double MeasureCallsPerSecond()
    {
        lock (_gate)
        {
            EndPeriodIfDue();
            return _callsPerSecond;
        }
    }

    public Task Invoke(IIncomingGrainCallContext context) =>
        context.TargetContext.GrainInstance is IMovableGrain grain
            ? CountAsync(context, grain)
            : context.Invoke();

    private async Task CountAsync(IIncomingGrainCallContext context, IMovableGrain grain)
    {
        if (context.TargetContext.GetComponent<GrainLoad>() is not { } load)
        {
            load = new GrainLoad();
            context.TargetContext.SetComponent(load);
        }

        GrainTelemetry.MovableCalls.Add(1);
        lock (_gate)
        {
            EndPeriodIfDue();
            load.Running++;
            if (load.Calls++ == 0)
                _called.Add(load);
        }

        try
        {
            await context.Invoke();
        }
        finally
        {
            // A moving grain accepts no calls, so a call that is still running could deadlock on a call back into the grain.
            SiloAddress? destination;
            lock (_gate)
                destination = --load.Running == 0 ? load.Destination : null;
            if (destination is not null)
                grain.MoveTo(destination);
        }
    }

    /// <summary>Starts the next period, and a round of planning if the silo is busy. The caller must hold the lock.</summary>
    private void EndPeriodIfDue()
    {
        var length = time.GetElapsedTime(_periodStartedAt);
        if (length < options.Value.Period)
            return;

        var grains = _called;
        var own = grains.Sum(grain => (double)grain.Calls) / length.TotalSeconds;
        var rates = grains.ConvertAll(grain => grain.EndPeriod(_period, length));
        _called = [];
        _callsPerSecond = own;
        _periodStartedAt = time.GetTimestamp();
        _period++;

        // The peers' last periods do not yet reflect the grains that they just received.
        var isSettling = _hasMoved;
        _hasMoved = false;
        if (isSettling || own < options.Value.MinExcessCallsPerSecond || !Planning.IsCompleted)
            return;

        // Planning must not inherit the identity or trace of the call that happened to end the period.
        using (ExecutionContext.SuppressFlow())
            Planning = Task.Run(() => PlanAsync(own, grains, rates), CancellationToken.None);
    }

    private async Task PlanAsync(double own, List<GrainLoad> grains, List<double> rates)
    {
        var silos = peers.Value.Peers.ToList();
        var reports = await Task.WhenAll(
            silos.Select(silo => peers.Value.ReportAsync(silo, CancellationToken.None))
        );
        List<(SiloAddress Silo, double Load)> targets = [];
        foreach (var (silo, report) in silos.Zip(reports))
        {
            if (report is { IsWarmingUp: false, CallsPerSecond: { } load })
                targets.Add((silo, load));
        }

        var moves = RebalancingPlan.Create(
            own,
            rates,
            targets.ConvertAll(target => target.Load),
            options.Value.MinExcessCallsPerSecond
        );
        if (moves.Count == 0)
            return;

        lock (_gate)
        {
            _hasMoved = true;
            foreach (var (grain, peer) in moves)
                grains[grain].Destination = targets[peer].Silo;
        }
        LogMoving(moves.Count, own);
    }

    [LoggerMessage(
        LogLevel.Information,
        "Moving {Count} busy grains to other silos; this silo's movable grains receive {CallsPerSecond:F0} calls per second."
    )]
    private partial void LogMoving(int count, double callsPerSecond);
}
