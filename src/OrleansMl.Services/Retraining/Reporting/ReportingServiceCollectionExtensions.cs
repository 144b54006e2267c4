using Microsoft.Extensions.DependencyInjection;

namespace OrleansMl.Services.Retraining.Reporting;

internal static class ReportingServiceCollectionExtensions
{
    /// <summary>Registers the reports of continuous training, and what records their figures.</summary>
    public static IServiceCollection AddRetrainingReports(this IServiceCollection services) =>
        services
            .AddSingleton<OutcomeScoring>()
            .AddSingleton<LoopEvents>()
            .AddSingleton<RetrainingReports>();
}
