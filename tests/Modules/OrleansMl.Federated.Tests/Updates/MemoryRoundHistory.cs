using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>In-memory round history with fault injection.</summary>
internal sealed class MemoryRoundHistory(FaultPlan faults) : IRoundHistory
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<(string Job, int Round), RoundRecord> _rounds = [];

    public Task PutAsync(string job, RoundRecord record, CancellationToken cancellationToken) =>
        faults.ApplyAsync($"history {job}/{record.Round}", () =>
        {
            lock (_gate)
                _rounds[(job, record.Round)] = record;
            return Task.CompletedTask;
        });

    public Task<IReadOnlyList<RoundRecord>> ReadAsync(
        string job,
        int from,
        int limit,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<RoundRecord>>([
                .. _rounds
                    .Where(row => row.Key.Job == job && row.Key.Round >= from)
                    .Select(row => row.Value)
                    .Take(limit),
            ]);
    }
}
