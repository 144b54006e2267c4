using OrleansMl.Services.History;

namespace OrleansMl.Hosting.History;

/// <summary>Registers the sampling of metrics for the history.</summary>
internal static class HistoryServiceCollectionExtensions
{
    /// <summary>Adds the sampler and its sources. Call it after adding the silo, so that the sampler stops first.</summary>
    public static void AddHistorySampling(
        this IServiceCollection services,
        string silo,
        string dataDirectory
    )
    {
        services.AddSingleton<IHistorySource>(provider => new SiloResourceSource(
            silo,
            dataDirectory,
            new MachineUsage(provider.GetRequiredService<TimeProvider>())
        ));
        services.AddSingleton<IHistorySource>(provider => new GpuSource(
            silo,
            Environment.GetEnvironmentVariable("PATH"),
            provider.GetRequiredService<TimeProvider>()
        ));
        services.AddSingleton<IHistorySource, ProjectUsageSource>();
        services.AddSingleton<RequestSamples>();
        services.AddSingleton<HistorySampler>();
        services.AddHostedService(provider => provider.GetRequiredService<HistorySampler>());
    }
}
