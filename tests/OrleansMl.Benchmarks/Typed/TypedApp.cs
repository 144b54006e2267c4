using System.Diagnostics;
using System.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Hosting;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>An application with OrleansMl in its silo, and its own PostgreSQL server. It must also run on the baseline's libraries.</summary>
internal sealed class TypedApp(BenchDatabase database) : IAsyncDisposable
{
    public const int Callers = 64;
    public const string Model = "mixed";

    private const int BatchRows = 500;
    private const int BatchCallers = 4;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CycleInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-typed-");
    private IHost? _host;
    private bool _isTracking;
    private TypedLoop? _loop;
    private long _bytesBeforeLoop;
    private long _cases;

    /// <summary>The rows to predict, none of which was trained on.</summary>
    public static TypedRow[] Rows { get; } = TypedRow.Generate(10_000, seed: 2);

    /// <summary>The accuracy of the last round's predictions.</summary>
    public double Accuracy { get; private set; }

    public static async Task<TypedApp> CreateAsync(CancellationToken cancellationToken) =>
        new(await BenchDatabase.StartAsync(DatabaseProvider.PostgreSql, cancellationToken));

    public static TypedRow[] GenerateTrainingRows(int count) => TypedRow.Generate(count, seed: 1);

    /// <summary>Starts the silo with the application's own services.</summary>
    public async Task StartAsync(
        Action<IServiceCollection> add,
        CancellationToken cancellationToken
    )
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
                // Without it, the silo has a SQLite database of its own.
                ml.ConnectionString = database.SiloArguments is []
                    ? null
                    : database.ConnectionString;
                ml.DataDirectory = _folder.FullName;
            });
        });
        add(builder.Services);
        _host = builder.Build();
        await _host.StartAsync(cancellationToken);
    }

    /// <summary>Starts the silo, and trains the default model.</summary>
    public async Task TrainAsync(int rows, CancellationToken cancellationToken)
    {
        await StartAsync(_ => { }, cancellationToken);
        await Get<OrleansMlContext>()
            .TrainAsync(
                GenerateTrainingRows(rows),
                row => row.Label,
                Model,
                new() { TrackOutcomes = false },
                cancellationToken
            );
    }

    /// <summary>The bytes on disk per prediction of continuous training, with its outcome and the indexes.</summary>
    public async Task<double> MeasureBytesAsync(CancellationToken cancellationToken) =>
        (double)(await ReadBytesAsync(cancellationToken) - _bytesBeforeLoop) / _cases;

    public async Task<Stream> OpenModelAsync(CancellationToken cancellationToken)
    {
        var version = await Get<IGrainFactory>()
            .GetGrain<IModelVersionGrain>($"{Model}@1")
            .GetAsync(cancellationToken);
        return await Get<IArtifactStore>().OpenReadAsync(version!.Onnx, null, cancellationToken);
    }

    /// <summary>Measures calls until the database has all of them, or until all outcomes are rows and no cycle runs. Tracking and continuous training stay on.</summary>
    /// <exception cref="InvalidOperationException">A prediction or an outcome was not stored.</exception>
    public async Task<TypedCost> MeasureAsync(
        TypedWork work,
        int count,
        CancellationToken cancellationToken
    )
    {
        if (work is TypedWork.Tracked && !_isTracking)
            await StartTrackingAsync(cancellationToken);
        if (work is TypedWork.Cases or TypedWork.Batches && _loop is null)
        {
            _loop = new TypedLoop(Get<IGrainFactory>(), Model);
            await _loop.StartAsync(minOutcomes: null, cancellationToken);
            _bytesBeforeLoop = await ReadBytesAsync(cancellationToken);
        }

        var grain = Get<IGrainFactory>().GetGrain<ITypedBenchGrain>(Model);
        var stored = await CountStoredAsync(cancellationToken);
        return await MeasureAsync(count, async () =>
        {
            if (work is TypedWork.Untracked or TypedWork.Tracked or TypedWork.LoneCaller)
                Accuracy = (double)await grain.PredictAsync(count) / count;
            if (work is TypedWork.Tracked)
                await WaitUntilStoredAsync(stored + count, cancellationToken);

            var accepted = work switch
            {
                TypedWork.Outcomes => await grain.ReportAsync(count, Callers),
                TypedWork.Cases => await grain.RunCasesAsync(count, Callers, rowsPerCall: 1),
                TypedWork.Batches => await grain.RunCasesAsync(count, BatchCallers, BatchRows),
                _ => count,
            };
            if (accepted != count)
                throw new InvalidOperationException(
                    $"{accepted} of {count} outcomes were accepted."
                );

            if (work is TypedWork.Cases or TypedWork.Batches)
            {
                _cases += count;
                await _loop!.WaitForRowsAsync(count, cancellationToken);
            }
        });
    }

    /// <summary>Returns the CPU time of one of some calls.</summary>
    public async Task<TypedCost> MeasureAsync(int count, Func<Task> calls)
    {
        var compiled = JitInfo.GetCompilationTime();
        var server = database.ServerProcessorTime;
        var own = Environment.CpuUsage.TotalTime;

        await calls();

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
        await ml.TrackOutcomesAsync(Model, cancellationToken);

        var predictor = ml.Predictor(Model, (TypedRow row) => row.Label);
        while ((await predictor.PredictAsync(Rows[0], cancellationToken)).Id is null)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        await WaitUntilStoredAsync(1, cancellationToken);
        _isTracking = true;
    }

    private async Task<long> ReadBytesAsync(CancellationToken cancellationToken) =>
        (long)
            (
                await database.QueryAsync(
                    "SELECT CAST(sum(pg_total_relation_size(relid)) AS bigint) FROM pg_stat_user_tables WHERE relname ~ 'block|quality_prediction'",
                    cancellationToken
                )
            )[0];

    private async Task<long> CountStoredAsync(CancellationToken cancellationToken) =>
        (
            await Get<IQualityStore>()
                .ReadByPredictionAsync(
                    Model,
                    0,
                    new QualityPolicy().WindowSeconds,
                    cancellationToken
                )
        ).Sum(window => OutcomeSums.CountPredictions(window.Tally));

    private async Task WaitUntilStoredAsync(long count, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        var stored = 0L;
        while (stored < count && Stopwatch.GetElapsedTime(began) < Deadline)
        {
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            stored = await CountStoredAsync(cancellationToken);
        }

        if (stored != count)
            throw new InvalidOperationException($"{stored} of {count} predictions were stored.");
    }

    public T Get<T>()
        where T : notnull => _host!.Services.GetRequiredService<T>();

    public T Get<T>(string model)
        where T : notnull => _host!.Services.GetRequiredKeyedService<T>(model);

    /// <summary>Returns the state of a model's continuous training once no cycle runs.</summary>
    public async Task<RetrainingStatus> AwaitCycleAsync(
        string model,
        CancellationToken cancellationToken
    )
    {
        var grain = Get<IGrainFactory>().GetGrain<IModelRetrainingGrain>(model);
        RetrainingStatus status;
        while ((status = await grain.GetAsync(cancellationToken)).IsRunning)
            await Task.Delay(CycleInterval, TimeProvider.System, cancellationToken);
        return status;
    }
}
