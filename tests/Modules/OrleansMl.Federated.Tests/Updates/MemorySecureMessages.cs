using System.Collections.Concurrent;
using OrleansMl.Federated.Core;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>In-memory step messages with fault injection. Like the database, they outlive a silo.</summary>
internal sealed class MemorySecureMessages(FaultPlan faults) : ISecureMessages
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Job, int Round, int Leaf), Leaf> _leaves = [];

    /// <summary>Every message written, including deleted ones.</summary>
    public ConcurrentQueue<SecureMessage> Written { get; } = new();

    public int Count
    {
        get
        {
            lock (_gate)
                return _leaves.Values.Sum(leaf => leaf.Messages.Count);
        }
    }

    public async Task<LedgerResult> AddAsync(
        SecureMessage message,
        CancellationToken cancellationToken
    )
    {
        var answer = LedgerResult.Closed;
        await faults.ApplyAsync($"step {message.Step} of {message.Device}", () =>
        {
            lock (_gate)
                answer = Add(message);
            return Task.CompletedTask;
        });
        return answer;
    }

    public Task CloseStepAsync(
        string job,
        int round,
        int leaf,
        int step,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"end of step {step} of {job}/{round}/{leaf}", () =>
        {
            lock (_gate)
            {
                var of = Of((job, round, leaf));
                of.Closed = Math.Max(of.Closed, step);
            }
            return Task.CompletedTask;
        });

    public Task<SecureMessages> ReadAsync(
        string job,
        int round,
        int leaf,
        CancellationToken cancellationToken
    )
    {
        if (faults.Down)
            throw new IOException("injected: the messages are down");
        lock (_gate)
        {
            var of = Of((job, round, leaf));
            return Task.FromResult(new SecureMessages(of.Closed, [.. of.Messages.Values]));
        }
    }

    public Task ForgetAsync(string job, int beforeRound, CancellationToken cancellationToken) =>
        faults.ApplyAsync($"messages forget {job} before {beforeRound}", () =>
        {
            lock (_gate)
                foreach (var (key, leaf) in _leaves)
                    if (key.Job == job && key.Round < beforeRound)
                        leaf.Messages.Clear();
            return Task.CompletedTask;
        });

    private LedgerResult Add(SecureMessage message)
    {
        var leaf = Of((message.Job, message.Round, message.Leaf));
        var key = (message.Step, message.Device);
        if (leaf.Messages.TryGetValue(key, out var first))
            return first.Content.Span.SequenceEqual(message.Content.Span)
                ? LedgerResult.Repeated
                : LedgerResult.OtherContent;
        if (message.Step <= leaf.Closed)
            return LedgerResult.Closed;
        leaf.Messages.Add(key, message);
        Written.Enqueue(message);
        return LedgerResult.Added;
    }

    private Leaf Of((string, int, int) key)
    {
        if (!_leaves.TryGetValue(key, out var leaf))
            _leaves.Add(key, leaf = new Leaf());
        return leaf;
    }

    private sealed class Leaf
    {
        public int Closed { get; set; } = -1;

        public SortedDictionary<(int Step, long Device), SecureMessage> Messages { get; } = [];
    }
}
