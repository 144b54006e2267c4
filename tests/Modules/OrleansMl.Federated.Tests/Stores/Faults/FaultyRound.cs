using System.Collections.Concurrent;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Stores;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Tests.Stores.Faults;

/// <summary>
/// Simulates a single-leaf round. Devices retry until acknowledged, some sending duplicate or conflicting updates, while the leaf is fenced and
/// the writer repeatedly crashes and is replaced. The seed determines device behavior and crash points; the scheduler determines which uploads
/// share a commit.
/// </summary>
internal sealed class FaultyRound(Database database, int seed)
{
    /// <summary>Devices have the numbers 1 to at most this.</summary>
    public const int MostDevices = 15;

    private const int MostDeaths = 4;
    private const int MostSteps = 40;
    private const int Counted = 5;

    private readonly string _job = $"seed-{seed}";
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<long, ArtifactId> _acknowledged = new();
    private readonly ConcurrentDictionary<long, byte> _closed = new();
    private readonly ConcurrentBag<string> _wrong = [];
    private SplitMix64 _random = new((ulong)seed);
    private Process? _process;
    private int _deaths;
    private int _mostDeaths = MostDeaths;
    private volatile bool _fenced;

    public int Deaths => _deaths;

    public int Acknowledged => _acknowledged.Count;

    /// <summary>Devices that came too late.</summary>
    public int Rejected => _closed.Count;

    /// <summary>Runs the round and returns its violations.</summary>
    public async Task<IReadOnlyCollection<string>> RunAsync(CancellationToken token)
    {
        await AskAsync(async ledger =>
        {
            await ledger.OpenAsync(_job, 1, leaves: 1, token);
            return true;
        });
        var devices = 4 + Next(MostDevices - 3);
        var fenceAfter = Next(devices + 1);
        var uploads = Enumerable
            .Range(1, devices)
            .Select(device => (Device: (long)device, Times: 1 + Next(3), Changes: Next(4) == 0))
            .ToArray();
        // Those before the fence, those that race it, and late ones.
        var early = uploads
            .Take(fenceAfter / 2)
            .Select(u => SendAsync(u.Device, u.Times, u.Changes, token));
        await Task.WhenAll(early);
        var racing = uploads
            .Skip(fenceAfter / 2)
            .Take(devices / 2)
            .Select(u => SendAsync(u.Device, u.Times, u.Changes, token))
            .ToArray();
        await AskAsync(async ledger =>
        {
            await ledger.FenceAsync(_job, 1, 0, token);
            return true;
        });
        _fenced = true;
        var counted = await AskAsync(ledger => ReadAsync(ledger, token));
        await Task.WhenAll(racing);
        await Task.WhenAll(uploads.Select(u => SendAsync(u.Device, u.Times, u.Changes, token)));
        var there = await AskAsync(ledger => ReadAsync(ledger, token));
        Check(counted, there);
        // A few of them: each costs as much as the rest of the round.
        if (seed % Counted == 0)
            await CountAsync(there, token);
        return _wrong;
    }

    /// <summary>Two activations of the job count the round, each twice, whatever dies meanwhile.</summary>
    private async Task CountAsync(List<UpdateEntry> there, CancellationToken token)
    {
        const double Rho = 0.25;
        lock (_gate)
            _mostDeaths += MostDeaths;
        _process = null;
        var before = await FindAsync();
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => TwiceAsync()));
        var after = await FindAsync();
        var took = there.Select(update => update.Device).ToHashSet();
        foreach (var (device, rounds, rho) in after)
        {
            var expected = took.Contains(device) ? 1 : 0;
            var known = before.Single(row => row.Device == device);
            if (rounds - known.Rounds != expected || rho - known.Rho != expected * Rho)
                _wrong.Add(
                    $"device {device} took part in {expected} rounds, counted were {rounds - known.Rounds}"
                );
        }

        async Task TwiceAsync()
        {
            for (var time = 0; time < 2; time++)
                await AskAsync(async ledger =>
                {
                    await ledger.CountAsync(_job, 1, Rho, token);
                    return true;
                });
        }

        Task<List<(long Device, int Rounds, double Rho)>> FindAsync() =>
            database.ExecuteAsync(
                "read devices",
                (connection, cancellationToken) =>
                    connection.QueryAsync(
                        "SELECT number, rounds, privacy_rho FROM oml_federated_device",
                        row => (row.GetInt64(0), row.GetInt32(1), row.GetDouble(2)),
                        cancellationToken
                    ),
                token
            );
    }

    private void Check(List<UpdateEntry> counted, List<UpdateEntry> there)
    {
        if (
            !counted
                .Select(u => (u.Device, u.Content))
                .SequenceEqual(there.Select(u => (u.Device, u.Content)))
        )
            _wrong.Add($"{counted.Count} updates at the fence, {there.Count} later");
        if (there.Select(update => update.Device).Distinct().Count() != there.Count)
            _wrong.Add("a device counts twice");
        var rows = there.ToDictionary(update => update.Device, update => update.Content);
        foreach (var (device, content) in _acknowledged)
            if (!rows.TryGetValue(device, out var row) || row != content)
                _wrong.Add($"device {device} was acknowledged and is not there");
        foreach (var device in _closed.Keys)
            if (rows.ContainsKey(device))
                _wrong.Add($"device {device} was refused and counts");
    }

    private async Task SendAsync(long device, int times, bool changes, CancellationToken token)
    {
        for (var time = 0; time < times; time++)
        {
            var update = Update(device, changes && time > 0 ? (byte)1 : (byte)0);
            var late = _fenced;
            var answer = await AskAsync(ledger => ledger.AddAsync(update, alone: time == 2, token));
            if (late && answer == LedgerResult.Added)
                _wrong.Add($"device {device} was added after the fence");
            if (answer is LedgerResult.Added or LedgerResult.Repeated)
            {
                if (_acknowledged.GetOrAdd(device, update.Content) != update.Content)
                    _wrong.Add($"two contents of device {device} were acknowledged");
            }
            else if (answer == LedgerResult.Closed)
                _closed.TryAdd(device, 0);
            else if (!changes)
                _wrong.Add($"device {device} sent the same and was told that it was another");
        }
    }

    /// <summary>Retries on the live process until a call succeeds.</summary>
    private async Task<T> AskAsync<T>(Func<SqlUpdateLedger, Task<T>> ask)
    {
        while (true)
        {
            var process = Alive();
            try
            {
                return await ask(process.Ledger);
            }
            catch (Exception e) when (e is ProcessDiedException || process.Plan.Died)
            {
                // The next call starts another process.
            }
        }
    }

    private Process Alive()
    {
        lock (_gate)
        {
            if (_process is { Plan.Died: false })
                return _process;
            if (_process is not null)
                _deaths++;
            var diesAt = _deaths < _mostDeaths ? 1 + _random.NextBelow(MostSteps) : int.MaxValue;
            var plan = new StepPlan(1 + (int)_random.NextBelow(MostSteps), (int)diesAt);
            return _process = new Process(
                new SqlUpdateLedger(
                    new FaultyDatabase(database, plan),
                    TimeProvider.System,
                    new FederatedStorageOptions { CommitBatch = 1 + (int)_random.NextBelow(8) }
                ),
                plan
            );
        }
    }

    private int Next(int below)
    {
        lock (_gate)
            return (int)_random.NextBelow(below);
    }

    private async Task<List<UpdateEntry>> ReadAsync(SqlUpdateLedger ledger, CancellationToken token)
    {
        var read = new List<UpdateEntry>();
        await foreach (var update in ledger.ReadAsync(_job, 1, 0, withData: true, token))
            read.Add(update);
        return read;
    }

    private UpdateEntry Update(long device, byte content)
    {
        byte[] data = [(byte)device, content];
        return new UpdateEntry
        {
            Job = _job,
            BaseRound = 1,
            Device = device,
            Round = 1,
            Leaf = 0,
            Content = ArtifactId.Of(data),
            Bytes = data.Length,
            Inline = device % 2 == 0 ? data : default(ReadOnlyMemory<byte>),
            Facts = new UpdateMetadata { Examples = device },
        };
    }

    private sealed record Process(SqlUpdateLedger Ledger, StepPlan Plan);
}
