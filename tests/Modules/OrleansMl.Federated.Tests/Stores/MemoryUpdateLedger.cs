using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Federated.Core;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Stores;

/// <summary>
/// The ledger in memory, failing by plan: it outlives a silo of the test, as the database does. It answers as the real one
/// (the same contract suite runs against both) but keeps no references of artifacts.
/// </summary>
public sealed class MemoryUpdateLedger(FaultPlan faults) : IUpdateLedger
{
    private const int PageSize = 200;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Job, int Round, int Leaf), Leaf> _leaves = [];
    private readonly Dictionary<(string Job, int BaseRound, long Device), UpdateEntry> _updates =
    [];

    /// <summary>The registry in which rounds are counted, if any.</summary>
    public MemoryDeviceRegistry? Devices
    {
        get;
        set
        {
            field = value;
            value?.Withdraw = Withdraw;
        }
    }

    /// <summary>Delays or fails lookups of sealed leaves, to simulate a database outage.</summary>
    public Func<Task>? Patience { get; set; }

    /// <summary>Runs before an update is written, so that a test can block it.</summary>
    public Func<UpdateEntry, Task>? BeforeAdd { get; set; }

    /// <summary>Runs before a leaf is fenced.</summary>
    public Func<int, Task>? BeforeFence { get; set; }

    /// <summary>All updates that count in a round, of all its leaves, by device.</summary>
    public IReadOnlyList<UpdateEntry> Of(string job, int round)
    {
        lock (_gate)
            return
            [
                .. _updates
                    .Values.Where(update => update.Job == job && update.Round == round)
                    .OrderBy(update => update.Device),
            ];
    }

    public Task OpenAsync(string job, int round, int leaves, CancellationToken cancellationToken) =>
        faults.ApplyAsync($"ledger leaves {job}/{round}", () =>
        {
            lock (_gate)
            {
                for (var leaf = 0; leaf < leaves; leaf++)
                    _leaves.TryAdd((job, round, leaf), new Leaf());
            }
            return Task.CompletedTask;
        });

    public async Task<LedgerResult> AddAsync(
        UpdateEntry update,
        bool alone,
        CancellationToken cancellationToken
    )
    {
        if (BeforeAdd is { } before)
            await before(update);
        var answer = LedgerResult.Closed;
        await faults.ApplyAsync(
            $"ledger update {update.Job}/{update.Round}/{update.Leaf} of {update.Device}",
            () =>
            {
                lock (_gate)
                    answer = Add(update);
                return Task.CompletedTask;
            }
        );
        return answer;
    }

    public async Task FenceAsync(
        string job,
        int round,
        int leaf,
        CancellationToken cancellationToken
    )
    {
        if (BeforeFence is { } before)
            await before(leaf);
        await faults.ApplyAsync($"ledger fence {job}/{round}/{leaf}", () =>
        {
            lock (_gate)
            {
                _leaves.TryAdd((job, round, leaf), new Leaf());
                if (!_leaves[(job, round, leaf)].Fenced)
                    Remove(update =>
                        (update.Job, update.Round, update.Leaf) == (job, round, leaf)
                        && IsForgotten(update)
                    );
                _leaves[(job, round, leaf)].Fenced = true;
            }
            return Task.CompletedTask;
        });
    }

    public async IAsyncEnumerable<UpdateEntry> ReadAsync(
        string job,
        int round,
        int leaf,
        bool withData,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // In pages, as the real one: what is written while a caller reads may or may not be seen.
        for (var last = (Device: 0L, BaseRound: 0); ; )
        {
            UpdateEntry[] page;
            FailWhileDown();
            lock (_gate)
                page =
                [
                    .. _updates
                        .Values.Where(update =>
                            (update.Job, update.Round, update.Leaf) == (job, round, leaf)
                            && (update.Device, update.BaseRound).CompareTo(last) > 0
                        )
                        .OrderBy(update => (update.Device, update.BaseRound))
                        .Take(PageSize),
                ];
            foreach (var update in page)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return withData ? update : update with { Inline = default };
            }
            if (page.Length < PageSize)
                yield break;
            last = (page[^1].Device, page[^1].BaseRound);
            await Task.Yield();
        }
    }

    public Task SealAsync(
        string job,
        int round,
        LeafResult result,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"ledger result {job}/{round}/{result.Leaf}", () =>
        {
            lock (_gate)
            {
                if (!_leaves.TryGetValue((job, round, result.Leaf), out var leaf))
                    throw new ConflictException($"{job}/{round}/{result.Leaf} is not there");
                if (!leaf.Fenced)
                    throw new ConflictException($"{job}/{round}/{result.Leaf} is not fenced");
                leaf.Result ??= result;
            }
            return Task.CompletedTask;
        });

    public async Task<IReadOnlyList<LeafResult>> FindSealedAsync(
        string job,
        int round,
        CancellationToken cancellationToken
    )
    {
        FailWhileDown();
        if (Patience is { } patience)
            await patience();
        lock (_gate)
            return
            [
                .. _leaves
                    .Where(leaf => (leaf.Key.Job, leaf.Key.Round) == (job, round))
                    .Select(leaf => leaf.Value.Result)
                    .OfType<LeafResult>()
                    .OrderBy(result => result.Leaf),
            ];
    }

    public Task CountAsync(
        string job,
        int round,
        double privacyRho,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"ledger counts {job}/{round}", () =>
        {
            lock (_gate)
            {
                var leaves = _leaves
                    .Where(row => (row.Key.Job, row.Key.Round) == (job, round))
                    .Where(row => !row.Value.Emptied)
                    .Select(row => row.Key.Leaf)
                    .ToHashSet();
                Devices?.Count(
                    _updates
                        .Values.Where(update =>
                            (update.Job, update.Round) == (job, round)
                            && leaves.Contains(update.Leaf)
                        )
                        .Select(update => update.Device)
                        .Distinct(),
                    privacyRho
                );
                Forget(job, only => only == round, contentOnly: true);
            }
            return Task.CompletedTask;
        });

    public Task ForgetAsync(
        string job,
        int beforeRound,
        bool contentOnly,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"ledger forgets {job} before {beforeRound}", () =>
        {
            lock (_gate)
                Forget(job, round => round < beforeRound, contentOnly);
            return Task.CompletedTask;
        });

    private void Forget(string job, Func<int, bool> rounds, bool contentOnly)
    {
        foreach (
            var (key, update) in _updates
                .Where(row => row.Key.Job == job && rounds(row.Value.Round))
                .ToArray()
        )
        {
            if (contentOnly && !IsForgotten(update))
                _updates[key] = update with { Inline = default };
            else
                _updates.Remove(key);
        }
        foreach (
            var (key, leaf) in _leaves
                .Where(row => row.Key.Job == job && rounds(row.Key.Round))
                .ToArray()
        )
        {
            if (contentOnly)
                leaf.Fenced = leaf.Emptied = true;
            else
                _leaves.Remove(key);
        }
    }

    private bool IsForgotten(UpdateEntry update) => Devices?.IsForgotten(update.Device) is true;

    private bool Withdraw(long device)
    {
        lock (_gate)
        {
            Remove(update =>
                update.Device == device
                && _leaves[(update.Job, update.Round, update.Leaf)]
                    is not { Fenced: true, Emptied: false }
            );
            return _updates.Keys.Any(key => key.Device == device);
        }
    }

    private void Remove(Func<UpdateEntry, bool> matches)
    {
        foreach (var (key, _) in _updates.Where(row => matches(row.Value)).ToArray())
            _updates.Remove(key);
    }

    private LedgerResult Add(UpdateEntry update)
    {
        var key = (update.Job, update.BaseRound, update.Device);
        if (_updates.TryGetValue(key, out var first))
            return first.Content == update.Content
                ? LedgerResult.Repeated
                : LedgerResult.OtherContent;
        if (
            !_leaves.TryGetValue((update.Job, update.Round, update.Leaf), out var leaf)
            || leaf.Fenced
        )
            return LedgerResult.Closed;
        _updates.Add(key, update);
        return LedgerResult.Added;
    }

    private void FailWhileDown()
    {
        if (faults.Down)
            throw new IOException("injected: the ledger is down");
    }

    private sealed class Leaf
    {
        public bool Fenced { get; set; }

        public bool Emptied { get; set; }

        public LeafResult? Result { get; set; }
    }
}
