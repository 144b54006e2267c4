using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Core.Internal;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>Runs many <see cref="SimulatedSilo"/>s against the grains and the database of a cluster of one real silo.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="count">The number of simulated silos.</param>
/// <param name="hurries">Whether each activity starts at once, instead of at its place in the period.</param>
internal sealed class SimulatedSilos(BenchCluster cluster, int count, bool hurries)
    : IAsyncDisposable
{
    private const string PoolRow = "GrainTypeString = 'training-pool'";

    private readonly CancellationTokenSource _stopping = new();
    private readonly List<SimulatedSilo> _silos = [];
    private readonly IHost _client = CreateClient(cluster.Silos[0]);
    private Task _running = Task.CompletedTask;

    public ActivityTimes Times { get; } = new();

    private IGrainFactory Grains => _client.Services.GetRequiredService<IGrainFactory>();

    private ITrainingPoolGrain Pool => Grains.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key);

    /// <summary>Starts the silos, each with a lease. A task must have run before, so that the pool has stored its state.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _client.StartAsync(cancellationToken);
        var workSlots = (await Pool.GetAsync(cancellationToken)).WorkSlots;
        var membership = await SimulatedMembership.CreateAsync(cluster.Database, cancellationToken);
        for (var number = 0; number < count; number++)
        {
            await membership.JoinAsync(number, cancellationToken);
            _silos.Add(
                new SimulatedSilo(number, workSlots, Grains, membership, cluster.Database.Services)
            );
        }

        _running = Task.WhenAll(
            _silos
                .Index()
                .SelectMany(silo =>
                    silo.Item.Activities.Select(activity =>
                        RepeatAsync(activity, (double)silo.Index / count)
                    )
                )
        );
        await StoreLeasesAsync(_silos, cancellationToken);
    }

    /// <summary>Returns how many of the silos' leases are missing from the state that the pool last wrote.</summary>
    public async Task<int> CountLostLeasesAsync(CancellationToken cancellationToken) =>
        count - (await ReadPoolAsync(cancellationToken))["leases"]!.AsArray().Count(IsSimulated);

    /// <summary>Stops the silos and removes their leases. Throws the error of an activity that failed.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        await StoreLeasesAsync([], CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _client.StopAsync(CancellationToken.None);
        _client.Dispose();
        _stopping.Dispose();
    }

    private static IHost CreateClient(BenchSilo silo)
    {
        var record = JsonElement.Parse(File.ReadAllBytes(Path.Combine(silo.Folder, "silo.json")));
        var port = record.GetProperty("gatewayPort").GetInt32();
        return new HostBuilder()
            .UseOrleansClient(client => client.UseLocalhostClustering(port, "oml", "oml"))
            .Build();
    }

    private static bool IsSimulated(JsonNode? lease) =>
        lease!["silo"]!
            .GetValue<string>()
            .StartsWith(SimulatedSilo.Prefix, StringComparison.Ordinal);

    private async Task RepeatAsync(SiloActivity activity, double phase)
    {
        var (time, stop) = (TimeProvider.System, _stopping.Token);
        var delay = activity.IsAligned
            ? activity.Period
                - TimeSpan.FromTicks(time.GetUtcNow().UtcTicks % activity.Period.Ticks)
            : activity.Period * phase;
        try
        {
            if (!hurries)
                await Task.Delay(delay, time, stop);

            using var timer = new PeriodicTimer(activity.Period, time);
            do
            {
                var began = Stopwatch.GetTimestamp();
                await activity.RunAsync(stop);
                if (activity.TimedAs is { } name)
                    Times.Add(name, Stopwatch.GetElapsedTime(began));
            } while (await timer.WaitForNextTickAsync(stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The measurement is over.
        }
    }

    /// <summary>
    /// The pool cannot start a task on a simulated silo, so the leases are written into its stored state. The pool's next activation
    /// reads them, as it does after a failover.
    /// </summary>
    private async Task StoreLeasesAsync(
        IEnumerable<SimulatedSilo> holders,
        CancellationToken cancellationToken
    )
    {
        var state = await ReadPoolAsync(cancellationToken);
        var leases = state["leases"]!.AsArray();
        leases.RemoveAll(IsSimulated);
        foreach (var holder in holders)
            leases.Add(JsonSerializer.SerializeToNode(holder.Lease, ContractsJson.Options));

        await cluster.Database.QueryAsync(
            $"UPDATE OrleansStorage SET PayloadBinary = @state, Version = Version + 1 WHERE {PoolRow}",
            cancellationToken,
            ("state", JsonSerializer.SerializeToUtf8Bytes(state))
        );
        await Pool.AsReference<IGrainManagementExtension>().DeactivateOnIdle(cancellationToken);
    }

    private async Task<JsonNode> ReadPoolAsync(CancellationToken cancellationToken)
    {
        var rows = await cluster.Database.QueryAsync(
            $"SELECT PayloadBinary FROM OrleansStorage WHERE {PoolRow}",
            cancellationToken
        );
        return JsonNode.Parse((byte[])rows.Single())!;
    }
}
