using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.TestSupport.Serving;

/// <summary>In-memory outcomes with fault injection.</summary>
public sealed class MemoryFeedbackStore(FaultPlan faults) : IFeedbackStore
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Model, string Id), DateTimeOffset> _ids = [];
    private readonly List<(string Model, FeedbackEntry Entry)> _counted = [];

    public async Task<int> RecordAsync(
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    )
    {
        var added = 0;
        await faults.ApplyAsync($"feedback {model}", () =>
        {
            lock (_gate)
                foreach (var outcome in outcomes)
                    if (_ids.TryAdd((model, outcome.Id), outcome.PredictedAt))
                    {
                        _counted.Add((model, outcome));
                        added++;
                    }
            return Task.CompletedTask;
        });
        return added;
    }

    public Task<IReadOnlyList<OutcomeTally>> ReadAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<OutcomeTally>>([
                .. _counted
                    .Where(row => row.Model == model && row.Entry.Experiment == experiment)
                    .GroupBy(row => row.Entry.Version, row => row.Entry.Value)
                    .OrderBy(values => values.Key)
                    .Select(values => new OutcomeTally
                    {
                        Version = values.Key,
                        Count = values.Count(),
                        Sum = values.Sum(),
                        SumOfSquares = values.Sum(value => value * value),
                        SquaredDeviations = SampleSummary.Of(values).SquaredDeviations,
                    }),
            ]);
    }

    public Task<int> CorrectAsync(
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    )
    {
        var corrected = 0;
        lock (_gate)
            foreach (var outcome in outcomes.Reverse().DistinctBy(each => each.Id))
            {
                var index = _counted.FindLastIndex(row =>
                    row.Model == model && row.Entry.Id == outcome.Id
                );
                if (index < 0 || _counted[index].Entry.Value == outcome.Value)
                    continue;
                _counted[index] = (model, _counted[index].Entry with { Value = outcome.Value });
                corrected++;
            }
        return Task.FromResult(corrected);
    }

    public Task<IReadOnlyList<(int Step, int Version, SampleSummary Values)>> ReadStepsAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<(int, int, SampleSummary)>>([
                .. _counted
                    .Where(row =>
                        row.Model == model
                        && row.Entry.Experiment == experiment
                        && row.Entry.CanaryStep is not null
                    )
                    .GroupBy(
                        row => (Step: row.Entry.CanaryStep!.Value, row.Entry.Version),
                        row => row.Entry.Value
                    )
                    .OrderBy(values => values.Key)
                    .Select(values =>
                        (values.Key.Step, values.Key.Version, SampleSummary.Of(values))
                    ),
            ]);
    }

    public Task ForgetAsync(
        string model,
        DateTimeOffset before,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            foreach (var (key, at) in _ids)
                if (key.Model == model && at < before)
                    _ids.Remove(key);
        return Task.CompletedTask;
    }
}
