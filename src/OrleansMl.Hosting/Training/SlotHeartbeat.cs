using System.Threading.Channels;
using Microsoft.Extensions.Options;
using OrleansMl.Code.Running;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training.Acceleration;

namespace OrleansMl.Hosting.Training;

/// <summary>Reports this silo's slots to the pool: every few seconds, and at once when something changed. The reports renew the leases.</summary>
internal sealed partial class SlotHeartbeat(
    WorkerSupervisor supervisor,
    IWorkSlots work,
    AcceleratorMonitor devices,
    IWorkerLauncher launcher,
    IGrainFactory grains,
    ClusterLinks links,
    SiloIdentity identity,
    SiloConfiguration configuration,
    IOptions<WorkerOptions> options,
    TimeProvider time,
    ILogger<SlotHeartbeat> logger
) : BackgroundService
{
    private readonly Channel<byte> _changes = Channel.CreateBounded<byte>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly Dictionary<string, string> _labels = GetLabels(identity, configuration);
    private bool _failing;
    private bool _lacking;

    /// <summary>Reports to the pool that this silo has no slots left.</summary>
    public async Task WithdrawSlotsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Pool.ReportSlotsAsync(Report([], [], draining: true), cancellationToken);
        }
        catch (Exception e)
        {
            // The leases will expire.
            LogGoodbyeFailed(e.Message);
        }
    }

    private ITrainingPoolGrain Pool => grains.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        supervisor.Changed += (_, _) => _changes.Writer.TryWrite(0);
        devices.Changed += (_, _) => _changes.Writer.TryWrite(0);
        work.Changed += (_, _) => _changes.Writer.TryWrite(0);
        var period = TimeSpan.FromSeconds(options.Value.SlotReportSeconds);
        while (!stoppingToken.IsCancellationRequested)
        {
            // Even a dead silo's calls may reach the pool, where they would renew its leases and attract new tasks.
            if (links.Status.CutOff is null)
                await ReportAsync(stoppingToken);
            await WaitAsync(period, stoppingToken);
        }
    }

    private async Task WaitAsync(TimeSpan period, CancellationToken cancellationToken)
    {
        await using var timer = time.CreateTimer(
            state => ((Channel<byte>)state!).Writer.TryWrite(0),
            _changes,
            period,
            Timeout.InfiniteTimeSpan
        );
        try
        {
            await _changes.Reader.ReadAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogStopped();
        }
    }

    private async Task ReportAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Pool.ReportSlotsAsync(
                Report(GetOfferedSlots(), work.Slots, supervisor.Draining),
                cancellationToken
            );
            if (_failing)
                LogBack();
            _failing = false;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // The pool's silo or the database may be unavailable. The next report repeats this one.
            if (!_failing)
                LogFailed(e.Message);
            _failing = true;
        }
        catch (OperationCanceledException)
        {
            LogStopped();
        }
    }

    // Offer no slots if the worker is not installed, or runs would fail here although another silo could train them.
    private IReadOnlyList<SlotReport> GetOfferedSlots()
    {
        var slots = supervisor.Slots;
        var lacks = slots.Count > 0 && !launcher.IsInstalled;
        if (lacks && !_lacking)
            LogLacking();
        _lacking = lacks;
        if (lacks)
            return [];
        return
        [
            .. slots.Select(slot =>
                work.Fill(slot) with
                {
                    Problem = devices.ProblemOf(slot.Slot),
                }
            ),
        ];
    }

    private SiloSlotsReport Report(
        IReadOnlyList<SlotReport> slots,
        IReadOnlyList<SlotReport> workSlots,
        bool draining
    ) =>
        new()
        {
            Silo = identity.Name,
            Incarnation = identity.Incarnation,
            Slots = [.. slots.Where(slot => !IsWithheld(slot))],
            UnavailableSlots = [.. slots.Where(IsWithheld)],
            WorkSlots = workSlots,
            Draining = draining,
            Problem = supervisor.Problem,
            Labels = _labels,
        };

    private static Dictionary<string, string> GetLabels(
        SiloIdentity identity,
        SiloConfiguration configuration
    )
    {
        Dictionary<string, string> labels = new(identity.Labels);
        foreach (
            var name in configuration.RunsCode ? new CodeEnvironments(configuration.Code).Names : []
        )
            labels[EnvironmentLabels.Of(name)] = EnvironmentLabels.Value;
        return labels;
    }

    // A slot whose attempt is still ending stays listed, so that its lease is renewed.
    private static bool IsWithheld(SlotReport slot) =>
        slot.Problem is not null && WorkKey.Of(slot) is null;

    [LoggerMessage(
        LogLevel.Warning,
        "This silo can serve models but cannot train: install the package orleansml-training (in a .NET app, OrleansMl.Training), or remove train from Silo:Roles"
    )]
    private partial void LogLacking();

    [LoggerMessage(LogLevel.Warning, "The slots could not be reported to the pool: {Error}")]
    private partial void LogFailed(string error);

    [LoggerMessage(LogLevel.Information, "The pool accepts this silo's slot reports again")]
    private partial void LogBack();

    [LoggerMessage(LogLevel.Debug, "Slot reporting is stopping")]
    private partial void LogStopped();

    [LoggerMessage(
        LogLevel.Warning,
        "The pool could not be notified that this silo is leaving: {Error}"
    )]
    private partial void LogGoodbyeFailed(string error);
}
