using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Hosting;
using Orleans.TestingHost;
using OrleansMl.Contracts.Training;
using OrleansMl.Testing;
using Polly;
using Polly.Registry;

namespace OrleansMl.Silo.Tests.Applications;

public sealed class AppLogTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Grain_placements_are_debug_entries_but_the_apps_own_pipelines_keep_their_level()
    {
        await using var cluster = new TestClusterBuilder(1)
            .AddOrleansMl()
            .AddSiloBuilderConfigurator<PollyLog>()
            .Build();
        await cluster.DeployAsync(Cancel);
        var services = ((InProcessSiloHandle)cluster.Silos[0]).SiloHost.Services;

        await cluster
            .GrainFactory.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key)
            .GetAsync(Cancel);
        services
            .GetRequiredService<ResiliencePipelineProvider<string>>()
            .GetPipeline("payments")
            .Execute(() => { });

        var entries = services.GetRequiredService<PollyLog>().Entries;
        Assert.Equal(LogLevel.Debug, HighestLevelOf("Orleans.Placement"));
        Assert.Equal(LogLevel.Information, HighestLevelOf("payments"));

        LogLevel HighestLevelOf(string pipeline) =>
            entries
                .Where(entry =>
                    entry.Text.Contains(pipeline, StringComparison.Ordinal)
                    && entry.Level < LogLevel.Warning
                )
                .Max(entry => entry.Level);
    }

    private sealed class PollyLog : ISiloConfigurator, ILoggerProvider, ILogger
    {
        public ConcurrentQueue<(LogLevel Level, string Text)> Entries { get; } = new();

        public void Configure(ISiloBuilder siloBuilder) =>
            siloBuilder
                .ConfigureLogging(logging =>
                    logging.AddProvider(this).AddFilter<PollyLog>("Polly", LogLevel.Debug)
                )
                .Services.AddSingleton(this)
                .AddResiliencePipeline("payments", pipeline => pipeline.AddRetry(new()));

        public ILogger CreateLogger(string categoryName) =>
            categoryName == "Polly" ? this : NullLogger.Instance;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => Entries.Enqueue((logLevel, formatter(state, exception)));

        public void Dispose() { }
    }
}
