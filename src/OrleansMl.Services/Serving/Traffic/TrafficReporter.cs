using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>
/// Reports this silo's traffic counters to the model grains, periodically and at shutdown. A report is resent with the same sequence number
/// until acknowledged.
/// </summary>
internal sealed partial class TrafficReporter(
    TrafficCounters counters,
    IGrainFactory grains,
    ILocalSiloDetails silo,
    IOptions<TrafficOptions> options,
    TimeProvider time,
    ILogger<TrafficReporter> logger
) : BackgroundService
{
    // Half an hour of one model's reports at the default period. Beyond this, the oldest are dropped.
    private const int MaxWaiting = 1_000;
    private readonly Dictionary<string, long> _sequences = [];
    private readonly SemaphoreSlim _turn = new(1);
    private List<(string Model, TrafficReport Report)> _waiting = [];

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        try
        {
            await ReportAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogStopped();
        }
    }

    /// <summary>Collects the counters and sends them after any pending reports.</summary>
    public async Task ReportAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            foreach (var counts in counters.Take())
                _waiting.Add((counts.Stage.Model, Number(counts)));
            if (_waiting.Count > MaxWaiting)
            {
                LogGivenUp(_waiting.Count - MaxWaiting);
                _waiting.RemoveRange(0, _waiting.Count - MaxWaiting);
            }
            HashSet<string> away = [];
            List<(string, TrafficReport)> left = [];
            foreach (var (model, report) in _waiting)
            {
                // Preserve order, or the earlier report would be discarded as a duplicate.
                if (away.Contains(model) || !await SendAsync(model, report, cancellationToken))
                {
                    away.Add(model);
                    left.Add((model, report));
                }
            }
            _waiting = left;
        }
        finally
        {
            _turn.Release();
        }
    }

    public override void Dispose()
    {
        _turn.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        time.RepeatAsync(
            TimeSpan.FromSeconds(options.Value.ReportSeconds),
            ReportAsync,
            stoppingToken
        );

    private TrafficReport Number(TrafficCounts counts)
    {
        var sequence = _sequences.GetValueOrDefault(counts.Stage.Model) + 1;
        _sequences[counts.Stage.Model] = sequence;
        return new TrafficReport
        {
            Source = silo.SiloAddress.ToParsableString(),
            Sequence = sequence,
            Experiment = counts.Stage.Experiment,
            Step = counts.Stage.Step,
            Arms = counts.Arms,
            Shadows = counts.Shadows,
        };
    }

    private async Task<bool> SendAsync(
        string model,
        TrafficReport report,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await grains.GetGrain<IModelTrafficGrain>(model).ReportAsync(report, cancellationToken);
            return true;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // Drop a deleted model's report, which would otherwise be retried forever.
            if (error is NotFoundException)
                return true;
            LogFailed(model, error.Message);
            return false;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The traffic of model {Model} could not be reported; will retry: {Error}"
    )]
    private partial void LogFailed(string model, string error);

    [LoggerMessage(
        LogLevel.Warning,
        "{Count} traffic reports were dropped after prolonged delivery failures."
    )]
    private partial void LogGivenUp(int count);

    [LoggerMessage(LogLevel.Debug, "Traffic reporting is stopping.")]
    private partial void LogStopped();
}
