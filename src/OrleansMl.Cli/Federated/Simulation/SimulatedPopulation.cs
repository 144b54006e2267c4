using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Devices.Graphs;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>
/// All devices of a simulation. By default, each sleeps between its check-ins. If they skip the waits, with first-come selection they check in sequentially in a seeded random order: the same seed reproduces the
/// same rounds if there is no over-provisioning and the quorum equals the cohort size. When the cluster samples the cohort, all devices stay
/// connected and wait to be selected.
/// </summary>
internal sealed class SimulatedPopulation(SimulationSpec spec)
{
    // Long-poll duration for task requests; the gateway allows up to 60 s.
    private static readonly TimeSpan LongPollTimeout = TimeSpan.FromSeconds(30);

    // The longest wait of a device that skips its waits, so that it does not flood the cluster.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _failure = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    private readonly Lock _lock = new();
    private readonly IReadOnlySet<int> _attackers = spec.Attackers();
    private readonly HashSet<int> _participants = [];
    private SimulatedDevice[] _devices = [];

    private bool Obeys => spec.Pacing is SimulationPacing.Obey;

    public SimulationStatistics Statistics { get; private set; } = new();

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

    /// <summary>Registers the devices in order, so that the cluster numbers them consecutively.</summary>
    /// <param name="secret">The seed of the device secrets. The same value yields the same devices.</param>
    /// <param name="enrolment">The operator's enrolment token, or null if none is required.</param>
    public async Task<DeviceSession[]> RegisterAsync(
        OrleansMlClient client,
        string job,
        byte[] secret,
        string? enrolment,
        CancellationToken cancellationToken
    )
    {
        List<string> capabilities = ["statistics"];
        if (spec.HeldOut > 0)
            capabilities.Add("evaluation");
        if (!Obeys)
            capabilities.Add("takes_turns");

        var sessions = new DeviceSession[spec.Devices];
        for (var i = 0; i < sessions.Length; i++)
        {
            var store = await CreateStoreAsync(secret, i, cancellationToken);
            sessions[i] = await client.Federated.OpenDeviceAsync(
                GraphTrainer.Announce(
                    new DeviceSessionOptions
                    {
                        Store = store,
                        // Thousands of models would not fit in one process.
                        KeepWeights = false,
                        Job = job,
                        Labels = spec.Labels,
                        EnrolmentToken = enrolment,
                        LongPollTimeout = Obeys ? TimeSpan.Zero : LongPollTimeout,
                        Capabilities = capabilities,
                    }
                ),
                cancellationToken
            );
        }
        return sessions;
    }

    /// <summary>Gives each registered device its training.</summary>
    public void Equip(DeviceSession[] sessions, DeviceTrainings trainings) =>
        _devices = [
            .. sessions.Select(
                (session, i) =>
                    new SimulatedDevice(
                        i,
                        session,
                        trainings,
                        Obeys ? new SimulatedSleep(spec, i) : null,
                        (outcome, round) => Record(i, outcome, round)
                    )
            ),
        ];

    /// <summary>Participates in rounds until cancelled or a device fails.</summary>
    public async Task RunAsync(
        CohortSpec cohort,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var working = new Task<TimeSpan>?[_devices.Length];
        var all =
            cohort.Selection == CohortSelection.Arrival && !Obeys
                ? ArriveAsync(cohort, working, time, end.Token)
                : Task.WhenAll(
                    _devices.Select(device => StayAsync(device, time, end.Token)).ToList()
                );
        // A failure such as bad examples usually affects every device, so no update would ever be sent.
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
        var round = 0;
        var taken = 0;
        List<int> trainingRounds = [];
        foreach (var pass in spec.Passes())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var arrived = false;
            foreach (var number in pass)
            {
                // A device participates once per round. A second request would wait for the next round and block the devices behind it.
                if (round > 0 && _devices[number].LastRound == round && taken < room)
                    continue;
                if (round > 0 && SitsOut(_devices[number]))
                    continue;
                arrived = true;
                // The device's previous round may still be running.
                if (working[number] is { } last)
                    await last;
                var begun = new TaskCompletionSource(
                    TaskCreationOptions.RunContinuationsAsynchronously
                );
                var part = ParticipateAsync(_devices[number], begun, cancellationToken);
                working[number] = part;
                // Start the next device once this one has a task or has been turned away.
                if (await Task.WhenAny(begun.Task, part) == part)
                    await PauseAsync(await part, time, cancellationToken);
                if (_devices[number].LastRound == round)
                    taken++;
                else if (_devices[number].LastRound > round)
                {
                    round = _devices[number].LastRound;
                    taken = 1;
                }
                if (_devices[number].LastTrainingRound > trainingRounds.LastOrDefault())
                    trainingRounds.Add(_devices[number].LastTrainingRound);
            }
            // Every device has participated, so let the next one wait for the next round.
            if (!arrived)
                round = 0;
        }

        // Such a device would also wait, and block the devices behind it.
        bool SitsOut(SimulatedDevice device)
        {
            var isFilling = taken < room && trainingRounds.LastOrDefault() == round;
            var turn = trainingRounds.BinarySearch(device.LastTrainingRound);
            return turn >= 0
                && trainingRounds.Count - (isFilling ? 1 : 0) - turn <= cohort.SitOutRounds
                && cohort.SitOutRounds > 0;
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
                await ParticipateAsync(device, begun: null, cancellationToken),
                time,
                cancellationToken
            );
    }

    private async Task<TimeSpan> ParticipateAsync(
        SimulatedDevice device,
        TaskCompletionSource? begun,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await device.ParticipateAsync(begun, cancellationToken);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            _failure.TrySetException(error);
            throw;
        }
    }

    private Task PauseAsync(
        TimeSpan requested,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        requested > TimeSpan.Zero
            ? Task.Delay(
                Obeys || requested < LongestPause ? requested : LongestPause,
                time,
                cancellationToken
            )
            : Task.CompletedTask;

    private void Record(int device, DeviceOutcome outcome, int round)
    {
        lock (_lock)
            Statistics = Statistics.Add(
                outcome,
                round,
                _attackers.Contains(device),
                isFirst: !outcome.DroppedOut && _participants.Add(device)
            );
    }
}
