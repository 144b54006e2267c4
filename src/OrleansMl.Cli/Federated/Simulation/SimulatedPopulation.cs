using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Simulation;
using OrleansMl.Devices.Graphs;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>
/// All devices of a simulation. Where those who come first are taken, they come one after the other in a drawn order: with no
/// over-provisioning and the cohort's size as quorum the same seed means the same rounds. Where the cluster draws them, all are
/// connected and wait to be called.
/// </summary>
internal sealed class SimulatedPopulation(SimulationSpec spec, SimulationStatistics tally)
{
    // How long a device asks for work at a time; the gateway takes up to 60 s.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    // A phone would come back as late as it is told to; here somebody waits.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _failure = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    private SimulatedDevice[] _devices = [];

    /// <summary>The devices that do what the attack says.</summary>
    public HashSet<int> Attackers { get; } =
        spec.Attack.Kind == AttackKind.None
            ? []
            :
            [
                .. Order(spec, SimulationDraw.Attackers, 0)
                    .Take((int)(spec.Devices * spec.Attack.Share)),
            ];

    /// <summary>Creates the store with one device's secret, which is derived from the simulation's secret.</summary>
    public static async Task<MemoryDeviceStore> CreateStoreAsync(
        byte[] secret,
        int device,
        CancellationToken cancellationToken
    )
    {
        var store = new MemoryDeviceStore();
        var number = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(number, device);
        await store.WriteAsync(
            DeviceSession.SecretEntry,
            HMACSHA256.HashData(secret, number),
            cancellationToken
        );
        return store;
    }

    /// <summary>Registers all, in order: their numbers in the cluster follow each other.</summary>
    /// <param name="client">Of the cluster.</param>
    /// <param name="job">The one that they work for.</param>
    /// <param name="secret">From which their secrets follow: the same one is the same devices.</param>
    /// <param name="enrolment">The operator's token for new devices; null: none is needed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<DeviceSession[]> RegisterAsync(
        OrleansMlClient client,
        string job,
        byte[] secret,
        string? enrolment,
        CancellationToken cancellationToken
    )
    {
        var sessions = new DeviceSession[spec.Devices];
        for (var i = 0; i < sessions.Length; i++)
        {
            var store = await CreateStoreAsync(secret, i, cancellationToken);
            sessions[i] = await client.Federated.OpenDeviceAsync(
                GraphTrainer.Announce(
                    new DeviceSessionOptions
                    {
                        Store = store,
                        // Thousands of models in one process would not fit.
                        KeepWeights = false,
                        Job = job,
                        Labels = spec.Labels,
                        EnrolmentToken = enrolment,
                        Patience = Patience,
                    }
                ),
                cancellationToken
            );
        }
        return sessions;
    }

    /// <summary>Gives each registered device its training. Honest devices also run the backdoor's probe, if there is one.</summary>
    public void Equip(DeviceSession[] sessions, LocalTraining[] trainings, LocalTraining? probe)
    {
        var processors = new SemaphoreSlim(System.Environment.ProcessorCount);
        _devices =
        [
            .. sessions.Select(
                (session, i) =>
                    new SimulatedDevice(
                        spec,
                        i,
                        trainings[i],
                        Attackers.Contains(i),
                        Attackers.Contains(i) ? null : probe,
                        session,
                        processors,
                        tally
                    )
            ),
        ];
    }

    /// <summary>Takes part until it is cancelled, or a device fails.</summary>
    public async Task RunAsync(
        CohortSpec cohort,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var working = new Task<TimeSpan>?[_devices.Length];
        var all =
            cohort.Selection == CohortSelection.Arrival
                ? ArriveAsync(cohort, working, time, end.Token)
                : Task.WhenAll(
                    _devices.Select(device => StayAsync(device, time, end.Token)).ToList()
                );
        // What is wrong with one, its examples for instance, is mostly wrong with all: nobody would send an update.
        var first = await Task.WhenAny(all, _failure.Task);
        await end.CancelAsync();
        // No device may still be running a graph when the shared sessions are freed.
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(working.OfType<Task>())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private async Task ArriveAsync(
        CohortSpec cohort,
        Task<TimeSpan>?[] working,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var room = (int)Math.Ceiling(cohort.Size * cohort.Overprovision);
        var (round, taken) = (0, 0);
        var random = SplitMix64.For(spec.Seed, (RandomPurpose)SimulationDraw.Availability, 0);
        for (var pass = 0; ; pass++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var came = false;
            foreach (var number in Order(spec, SimulationDraw.Visits, pass))
            {
                if (random.NextDouble() >= spec.Availability)
                    continue;
                // A device has one turn a round: it would wait for the next one, and all others behind it.
                if (round > 0 && _devices[number].LastRound == round && taken < room)
                    continue;
                came = true;
                // Its last round may still be going on.
                if (working[number] is { } last)
                    await last;
                var begun = new TaskCompletionSource(
                    TaskCreationOptions.RunContinuationsAsynchronously
                );
                var part = TakePartAsync(_devices[number], begun, cancellationToken);
                working[number] = part;
                // The next one asks when this one has work, or there is none for it.
                if (await Task.WhenAny(begun.Task, part) == part)
                    await PauseAsync(await part, time, cancellationToken);
                if (_devices[number].LastRound == round)
                    taken++;
                else if (_devices[number].LastRound > round)
                    (round, taken) = (_devices[number].LastRound, 1);
            }
            // All had their turn: whoever is next waits for the next round.
            if (!came)
                round = 0;
        }
    }

    private async Task StayAsync(
        SimulatedDevice device,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        while (true)
            await PauseAsync(
                await TakePartAsync(device, begun: null, cancellationToken),
                time,
                cancellationToken
            );
    }

    private async Task<TimeSpan> TakePartAsync(
        SimulatedDevice device,
        TaskCompletionSource? begun,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await device.TakePartAsync(begun, cancellationToken);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            _failure.TrySetException(error);
            throw;
        }
    }

    private static Task PauseAsync(
        TimeSpan asked,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        asked > TimeSpan.Zero
            ? Task.Delay(asked < LongestPause ? asked : LongestPause, time, cancellationToken)
            : Task.CompletedTask;

    private static int[] Order(SimulationSpec spec, SimulationDraw purpose, int pass)
    {
        var random = SplitMix64.For(spec.Seed, (RandomPurpose)purpose, pass);
        int[] order = [.. Enumerable.Range(0, spec.Devices)];
        for (var i = order.Length - 1; i > 0; i--)
        {
            var other = (int)random.NextBelow(i + 1);
            (order[i], order[other]) = (order[other], order[i]);
        }
        return order;
    }
}
