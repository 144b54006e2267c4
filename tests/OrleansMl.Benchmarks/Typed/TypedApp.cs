using System.Diagnostics;
using System.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Hosting;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>An application with OrleansMl in its silo, and its own PostgreSQL server. It must also run on the baseline's libraries.</summary>
internal sealed class TypedApp(BenchDatabase database) : IAsyncDisposable
{
    public const int Callers = 64;

    private const string Model = "mixed";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-typed-");
    private IHost? _host;
    private bool _isTracking;
    private TypedLoop? _loop;

    /// <summary>The rows to predict, none of which was trained on.</summary>
    public static TypedRow[] Rows { get; } = TypedRow.Generate(10_000, seed: 2);

    /// <summary>The accuracy of the last round's predictions.</summary>
    public double Accuracy { get; private set; }

    public static async Task<TypedApp> CreateAsync(CancellationToken cancellationToken) =>
        new(await BenchDatabase.StartAsync(DatabaseProvider.PostgreSql, cancellationToken));

    public static TypedRow[] GenerateTrainingRows(int count) => TypedRow.Generate(count, seed: 1);

    /// <summary>Starts the silo, and trains the default model.</summary>
    public async Task TrainAsync(int rows, CancellationToken cancellationToken)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();

        // The new version's report would be computed during the measurement.
        builder.Configuration["OrleansMl:Reports:Automatic"] = "false";
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(BenchDatabase.FreePort(), BenchDatabase.FreePort());
            silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = Deadline);
            silo.AddOrleansMl(ml =>
            {
                ml.ConnectionString = database.ConnectionString;
                ml.DataDirectory = _folder.FullName;
            });
        });
        _host = builder.Build();
        await _host.StartAsync(cancellationToken);

        await Get<OrleansMlContext>()
            .TrainAsync(
                GenerateTrainingRows(rows),
                row => row.Label,
                Model,
                new() { TrackOutcomes = false },
                cancellationToken
            );
    }

    /// <summary>Turns continuous training on. Rounds with outcomes then last until those are rows, and the cycles have ended.</summary>
    public Task StartLoopAsync(bool isDurable, CancellationToken cancellationToken)
    {
        _loop ??= new TypedLoop(Get<IGrainFactory>(), Model);
        return _loop.StartAsync(isDurable, cancellationToken);
    }

    public async Task<Stream> OpenModelAsync(CancellationToken cancellationToken)
    {
        var version = await Get<IGrainFactory>()
            .GetGrain<IModelVersionGrain>($"{Model}@1")
            .GetAsync(cancellationToken);
        return await Get<IArtifactStore>().OpenReadAsync(version!.Onnx, null, cancellationToken);
    }

    /// <summary>Measures calls until the database has all of them. Tracking stays on after its first round.</summary>
    /// <exception cref="InvalidOperationException">A prediction or an outcome was not stored.</exception>
    public async Task<TypedCost> MeasureAsync(
        TypedWork work,
        int count,
        CancellationToken cancellationToken
    )
    {
        if (work is TypedWork.Tracked or TypedWork.Both && !_isTracking)
            await StartTrackingAsync(cancellationToken);

        var grain = Get<IGrainFactory>().GetGrain<ITypedBenchGrain>(Model);
        var since = TimeProvider.System.GetUtcNow();
        var compiled = JitInfo.GetCompilationTime();
        var server = database.ServerProcessorTime;
        var own = Environment.CpuUsage.TotalTime;

        if (work is not TypedWork.Outcomes)
            Accuracy = (double)await grain.PredictAsync(count) / count;

        if (work is TypedWork.Tracked or TypedWork.Both)
            await WaitUntilStoredAsync(count, since, cancellationToken);

        if (
            work is TypedWork.Outcomes or TypedWork.Both
            && await grain.ReportAsync(count, Callers) is var accepted
            && accepted != count
        )
            throw new InvalidOperationException($"{accepted} of {count} outcomes were accepted.");

        if (_loop is not null && work is TypedWork.Both)
            await _loop.WaitForRowsAsync(count, cancellationToken);

        return new TypedCost(
            (Environment.CpuUsage.TotalTime - own).TotalMicroseconds / count,
            (database.ServerProcessorTime - server).TotalMicroseconds / count,
            (JitInfo.GetCompilationTime() - compiled).TotalMicroseconds / count
        );
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            using var host = _host;
            if (host is not null)
                await host.StopAsync(CancellationToken.None);
        }
        finally
        {
            await database.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }

    private async Task StartTrackingAsync(CancellationToken cancellationToken)
    {
        var ml = Get<OrleansMlContext>();
        var since = TimeProvider.System.GetUtcNow();
        await ml.TrackOutcomesAsync(Model, cancellationToken);

        var predictor = ml.Predictor(Model, (TypedRow row) => row.Label);
        while ((await predictor.PredictAsync(Rows[0], cancellationToken)).Id is null)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        await WaitUntilStoredAsync(1, since, cancellationToken);
        _isTracking = true;
    }

    private async Task WaitUntilStoredAsync(
        int count,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var began = Stopwatch.GetTimestamp();
        var stored = 0L;
        while (stored < count && Stopwatch.GetElapsedTime(began) < Deadline)
        {
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            var counts = await database.QueryAsync(
                "SELECT count(*) FROM orleansml.oml_quality_prediction WHERE model = @model AND predicted_at >= @since",
                cancellationToken,
                ("model", Model),
                ("since", since.ToUnixTimeMilliseconds())
            );
            stored = (long)counts[0];
        }

        if (stored != count)
            throw new InvalidOperationException($"{stored} of {count} predictions were stored.");
    }

    private T Get<T>()
        where T : notnull => _host!.Services.GetRequiredService<T>();
}
