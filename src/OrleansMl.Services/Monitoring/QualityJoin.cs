using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Services.Monitoring;

/// <summary>Joins ground truth with logged predictions.</summary>
internal sealed partial class QualityJoin(
    IQualityStore store,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<QualityJoin> logger
)
{
    // After this long, a prediction has either been written or been lost.
    private static readonly TimeSpan WriteGracePeriod = TimeSpan.FromMinutes(1);

    /// <summary>Joins outcomes with their predictions. Returns null if the model's quality is not monitored.</summary>
    public async Task<JoinResult?> JoinAsync(
        string model,
        WatchPolicy? watch,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        if (watch?.Quality is not { } quality || outcomes.Count == 0)
            return null;
        var now = time.GetUtcNow();
        var sampled = outcomes
            .Where(outcome => quality.Sample >= 1 || CallSampling.Draw(outcome.Id) < quality.Sample)
            .ToList();
        var result = await store.JoinAsync(
            model,
            sampled,
            QualityClock.Begin(quality, now),
            quality.WindowSeconds,
            now - WriteGracePeriod,
            cancellationToken
        );
        if (result.Joined > 0)
            await ReportAsync(model, cancellationToken);
        return result with { Unknown = result.Unknown + outcomes.Count - sampled.Count };
    }

    private async Task ReportAsync(string model, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IModelWatchGrain>(model).OutcomesAsync(cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The outcomes are durable. Their windows are evaluated on the next feedback or query.
            LogNotifyFailed(error, model);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Outcomes of model {Model} were joined, but the model's monitor could not be notified; will retry with the next outcomes."
    )]
    private partial void LogNotifyFailed(Exception error, string model);
}
