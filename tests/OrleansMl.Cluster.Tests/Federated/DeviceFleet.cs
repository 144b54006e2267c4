using System.Collections.Concurrent;
using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Federated;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>
/// The devices of one job, each with its preferred gateway. Training is a pure function of the device and the weights, so a round's result
/// depends only on the set of updates.
/// </summary>
internal sealed class DeviceFleet : IAsyncDisposable
{
    // How long a check-in waits for the next round.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // Between tries of a device whose call failed after the client's own retries.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<(int Round, long Device), bool> _acknowledged = new();
    private readonly IReadOnlyList<OrleansMlClient> _clients;
    private readonly IReadOnlyList<DeviceSession> _sessions;

    private DeviceFleet(
        IReadOnlyList<OrleansMlClient> clients,
        IReadOnlyList<DeviceSession> sessions
    ) => (_clients, _sessions) = (clients, sessions);

    /// <summary>The updates acknowledged to the devices.</summary>
    public IReadOnlyCollection<(int Round, long Device)> Acknowledged => [.. _acknowledged.Keys];

    /// <summary>Calls that failed despite client retries, and rejected updates.</summary>
    public ConcurrentQueue<string> Troubles { get; } = new();

    public static async Task<DeviceFleet> OpenAsync(
        IReadOnlyList<Uri> gateways,
        string job,
        int count,
        CancellationToken cancellationToken
    )
    {
        var clients = new List<OrleansMlClient>();
        var sessions = new List<DeviceSession>();
        for (var device = 0; device < count; device++)
        {
            var first = device % gateways.Count;
            clients.Add(
                new OrleansMlClient(
                    new OrleansMlClientOptions
                    {
                        Endpoints = [.. gateways.Skip(first), .. gateways.Take(first)],
                        AttemptTimeout = TimeSpan.FromSeconds(5),
                    }
                )
            );
            sessions.Add(
                await clients[^1]
                    .Federated.OpenDeviceAsync(
                        new DeviceSessionOptions
                        {
                            Job = job,
                            Labels = new Dictionary<string, string> { ["fleet"] = job },
                            LongPollTimeout = Patience,
                        },
                        cancellationToken
                    )
            );
        }
        return new DeviceFleet(clients, sessions);
    }

    /// <summary>Has all of them take part until the fleet is disposed of.</summary>
    /// <param name="disturbance">Observes the rounds and may delay devices.</param>
    public Task RunAsync(IDisturbance disturbance) =>
        Task.WhenAll(_sessions.Select((_, device) => RunAsync(device, disturbance)));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var client in _clients)
            client.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync(int device, IDisturbance disturbance)
    {
        var (session, stop) = (_sessions[device], _stop.Token);
        try
        {
            while (true)
            {
                try
                {
                    var outcome = await session.TakePartAsync(
                        async (task, token) =>
                        {
                            await disturbance.TrainingAsync(task.Round, device, token);
                            return Train(task, device);
                        },
                        stop
                    );
                    if (outcome.Round is { } round)
                    {
                        _acknowledged[(round, session.Device)] = true;
                        disturbance.Acknowledged(
                            round,
                            _acknowledged.Keys.Count(update => update.Round == round)
                        );
                    }
                    else if (outcome.Refusal is not null)
                        Troubles.Enqueue($"device {device}: {outcome.Refusal}, {outcome.Reason}");
                }
                catch (OrleansMlException e)
                    when (e.Status is null or HttpStatusCode.TooManyRequests
                        || e.Status >= HttpStatusCode.InternalServerError
                    )
                {
                    Troubles.Enqueue($"device {device}: {e.Message}");
                    await Task.Delay(Pause, TimeProvider.System, stop);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The job is over.
            return;
        }
    }

    /// <summary>A step from where the round began towards a point of the device's own: what one round gets wrong, every later one inherits.</summary>
    private static LocalUpdate Train(LocalTask task, int device)
    {
        var values = task.Weights.Values;
        for (var i = 0; i < values.Length; i++)
            values[i] += 0.125f * ((((device * 31) + (i * 7)) % 23 * 0.0625f) - values[i]);
        return new LocalUpdate { Examples = 10 + device, Steps = 1 };
    }
}
