using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Hosting;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>An application's silo in this process, with its own database, and with a stored state of a certain size.</summary>
internal sealed class MatrixSilo : IAsyncDisposable
{
    private const int TrainingRows = 2_000;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-matrix-");
    private readonly Random _random = new(7);
    private readonly List<IDisposable> _owned = [];
    private readonly WebApplication _app;
    private readonly IHost _orleansClient;
    private readonly int _guests;
    private int _drawn;
    private int _names;

    private MatrixSilo(BenchDatabase database, int state, BenchOptions options)
    {
        Database = database;
        State = state;

        // A hundred times the rows are ten times the guests, each with ten times the rows.
        _guests = (int)(10 * Math.Sqrt(state));
        var gateway = BenchDatabase.FreePort();
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration.AddCommandLine([
            BenchSilo.NoAutomaticReports,
            .. RoundsBench.SiloArguments,
        ]);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.ListenLocalhost(Url.Port);
            kestrel.ListenLocalhost(GrpcUrl.Port, port => port.Protocols = HttpProtocols.Http2);
        });
        builder.UseOrleans(silo =>
            silo.UseLocalhostClustering(BenchDatabase.FreePort(), gateway)
                .AddOrleansMl(ml =>
                {
                    ml.ConnectionString = database.SiloArguments is []
                        ? null
                        : database.ConnectionString;
                    ml.DataDirectory = Path.Combine(_folder.FullName, "silo");
                })
        );
        _app = builder.Build();
        _app.MapOrleansMl("/ml");
        _orleansClient = new HostBuilder()
            .UseOrleansClient(client => client.UseLocalhostClustering(gateway))
            .Build();
        Client = new(new OrleansMlClientOptions { Endpoints = [Url] });
        Callers = new(this, options);
    }

    /// <summary>The rows that the models are trained on. They are the same for every state, so that the models are too.</summary>
    public static Booking[] Training { get; } = DrawTraining();

    public BenchDatabase Database { get; }

    /// <summary>The number of predictions, events or rows that an operation finds stored.</summary>
    public int State { get; }

    public Uri Url { get; } = new($"http://127.0.0.1:{BenchDatabase.FreePort()}/ml/");

    public Uri GrpcUrl { get; } = new($"http://127.0.0.1:{BenchDatabase.FreePort()}/");

    public OrleansMlClient Client { get; }

    public Callers Callers { get; }

    /// <summary>The context of the application in the silo.</summary>
    public OrleansMlContext Ml => Get<OrleansMlContext>();

    /// <summary>The grains as an Orleans client reaches them, over TCP.</summary>
    public IGrainFactory RemoteGrains =>
        _orleansClient.Services.GetRequiredService<IClusterClient>();

    public static async Task<MatrixSilo> StartAsync(
        DatabaseProvider provider,
        int state,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var silo = new MatrixSilo(
            await BenchDatabase.StartAsync(provider, cancellationToken),
            state,
            options
        );
        await silo._app.StartAsync(cancellationToken);
        await silo._orleansClient.StartAsync(cancellationToken);
        return silo;
    }

    public T Get<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    /// <summary>Returns bookings with new IDs, from the present.</summary>
    public Booking[] Draw(int count)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ =>
                    Booking.Draw(_random, $"{_random.Next():x8}-{_drawn++}", _guests, now)
                ),
        ];
    }

    /// <summary>Returns the stored state in batches, from the last four weeks.</summary>
    public IEnumerable<Booking[]> DrawState() =>
        Draw(State)
            .Select(
                (row, i) => row with { Booked = row.Booked.AddDays(-28d * (State - i) / State) }
            )
            .Chunk(1_000);

    /// <summary>Disposes a resource with the silo.</summary>
    public T Own<T>(T resource)
        where T : IDisposable
    {
        _owned.Add(resource);
        return resource;
    }

    public string NewName(string prefix) => $"{prefix}-{_names++}";

    public string NewPath(string extension) =>
        Path.Combine(_folder.FullName, $"{NewName("file")}.{extension}");

    public string Write(IEnumerable<string> lines, string extension = "csv")
    {
        var path = NewPath(extension);
        File.WriteAllLines(path, lines);
        return path;
    }

    public async ValueTask DisposeAsync()
    {
        _owned.ForEach(resource => resource.Dispose());
        Callers.Dispose();
        Client.Dispose();
        await _orleansClient.StopAsync(CancellationToken.None);
        _orleansClient.Dispose();
        await _app.StopAsync(CancellationToken.None);
        await _app.DisposeAsync();
        await Database.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private static Booking[] DrawTraining()
    {
        var random = new Random(3);
        var first = TimeProvider.System.GetUtcNow().UtcDateTime.Date.AddDays(-200);
        return
        [
            .. Enumerable
                .Range(0, TrainingRows)
                .Select(i => Booking.Draw(random, $"t{i}", guests: 300, first.AddHours(i))),
        ];
    }
}
