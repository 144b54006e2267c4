using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cases.Tests.Typed;

/// <summary>Connects the typed API to the shared silo over both transports, and records its warnings.</summary>
public abstract class TypedTest(CasesSilo silo) : IAsyncLifetime
{
    private readonly WarningLog _log = new();
    private readonly OrleansMlClient _client = new(new() { Endpoints = [silo.Address] });
    private readonly IHost _host = new HostBuilder()
        .UseOrleansClient(client => client.UseLocalhostClustering(silo.OrleansPort, "oml", "oml"))
        .Build();

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected IOrleansMlClient Api => _client;

    protected OrleansMlContext Http => OrleansMlContext.OverHttp(_client, _log);

    protected OrleansMlContext Grains =>
        OrleansMlContext.OverGrains(_host.Services.GetRequiredService<IGrainFactory>(), _log);

    protected IEnumerable<string> Warnings => _log.Lines;

    public async ValueTask InitializeAsync() => await _host.StartAsync(Cancel);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(Cancel);
        _host.Dispose();
        _client.Dispose();
        _log.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Starts an application that reaches the silo over one of the transports.</summary>
    protected static async Task<IHost> StartAppAsync(
        OrleansMlContext ml,
        Action<IServiceCollection> register
    )
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        register(builder.Services.AddSingleton(ml));
        var app = builder.Build();
        await app.StartAsync(Cancel);
        return app;
    }

    protected string Scratch(string name) => silo.Scratch(name);

    protected static IReadOnlyList<T> Draw<T>(int count, Func<int, Random, T> draw)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, count).Select(i => draw(i, random))];
    }

    protected static void AssertMentions(string expected, IEnumerable<string> notes) =>
        Assert.Contains(expected, string.Join('\n', notes), StringComparison.Ordinal);

    /// <summary>Trains on every property as it is, without the class's fingerprint.</summary>
    protected async Task TrainAsEarlierReleasesAsync<T>(
        IEnumerable<T> rows,
        string model,
        string output
    )
    {
        await _host
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IDatasetImportGrain>(model)
            .ImportRowsAsync(rows, null, Cancel);
        var run = await _client.Runs.SubmitAsync(
            $"{{ model: {model}, dataset: {model}, model_type: trees, input_features: all, output_features: [{output}] }}",
            null,
            Cancel
        );
        await _client.Runs.WaitAsync(run.Id, Cancel);
    }

    private sealed class WarningLog : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => Lines.Enqueue(formatter(state, exception));

        public void Dispose() => Lines.Clear();
    }
}
