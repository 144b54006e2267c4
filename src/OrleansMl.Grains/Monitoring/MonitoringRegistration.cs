using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.History;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Grains.Monitoring;

internal static class MonitoringRegistration
{
    /// <summary>Adds the monitoring of inputs and quality, and the log of predictions.</summary>
    public static void AddMonitoring(this IServiceCollection services)
    {
        services.AddCheckedOptions<WatchOptions>(WatchOptions.Section);
        services.AddCheckedOptions<HistoryOptions>(HistoryOptions.Section);
        services.AddSingleton<WatchProfiles>();
        services.AddSingleton<IExplanationReferences>(p => p.GetRequiredService<WatchProfiles>());
        services.AddSingleton<PayloadCommits>();
        services.AddSingleton<PayloadLog>();
        services.AddSingleton<PendingPredictions>();
        services.AddSingleton<PredictionLosses>();
        services.AddSingleton<PredictionLog>();
        services.AddSingleton(p => new Lazy<PredictionLog>(p.GetRequiredService<PredictionLog>));
        services.AddSingleton<ServedInputs>();
        services.AddSingleton<OutcomeRows>();
        services.AddSingleton<ColumnHistories>();
        services.AddSingleton<QualityJoin>();
        services.AddSingleton<QualityReader>();
        services.AddSingleton<QualityGauges>();
        services.AddSingleton<QualityMonitor>();
        services.AddSingleton<InputMonitor>();
        services.AddSingleton<InputReferences>();
        services.AddSingleton(p => new Lazy<ScoringCalls>(p.GetRequiredService<ScoringCalls>));
        services.AddSingleton<AlertNotices>();
        services.AddSingleton<DistanceDetectors>();
        services.AddSingleton(p => new Lazy<DistanceDetectors>(
            p.GetRequiredService<DistanceDetectors>
        ));
        services.AddSingleton<CallWatcher>();
        services.AddSingleton<IInferenceObserver>(p => p.GetRequiredService<CallWatcher>());
        services.AddSingleton<WatchReporter>();
        services.AddHostedService(p => p.GetRequiredService<WatchReporter>());
    }
}
