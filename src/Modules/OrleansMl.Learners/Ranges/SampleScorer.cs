using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Ranges;

/// <summary>Scores the samples of keys with the version that they are carried over to.</summary>
internal sealed class SampleScorer(
    LearnerSpec spec,
    LearnerBinding target,
    VersionHistory history,
    RangeServices services
)
{
    /// <summary>Returns the terms of each key's samples; null for a sample that says nothing about the version.</summary>
    public async Task<double[]?[][]> ScoreAsync(
        IReadOnlyList<KeyState> keys,
        CancellationToken cancellationToken
    )
    {
        var scored = await ScoreAsync(keys, target, cancellationToken);

        // Stored features have changed since a sample was learned, so only today's difference between the versions is known.
        foreach (
            var alike in keys.Index()
                .GroupBy(each => each.Item.BaseVersionId)
                .Where(alike => history.Find(alike.Key).UsesFeatures)
        )
        {
            var own = await services.TryBindAsync(spec, history.Find(alike.Key), cancellationToken);
            var today = own is null
                ? null
                : await ScoreAsync([.. alike.Select(each => each.Item)], own, cancellationToken);
            foreach (var (place, (index, key)) in alike.Index())
            {
                foreach (var (i, sample) in key.Samples.Index())
                {
                    if (
                        today?[place][i] is { } now
                        && scored[index][i] is { } terms
                        && !double.IsNaN(sample.Score)
                    )
                        terms[1] += sample.Score - now[1];
                    else
                        scored[index][i] = null;
                }
            }
        }
        return scored;
    }

    private async Task<double[]?[][]> ScoreAsync(
        IReadOnlyList<KeyState> keys,
        LearnerBinding binding,
        CancellationToken cancellationToken
    )
    {
        var rows = keys.SelectMany(key => key.Samples)
            .Select(sample => EventBatch.ToEvent(sample.Row, sample.Position));
        var items = await EventBatch.ScoreRowsAsync(rows, binding, services, cancellationToken);
        var from = history.SamplesFrom;
        var terms = new Queue<double[]?>(
            items.Select(item =>
                item.Event.Position < from ? null : binding.Model!.TermsOf(item, history)
            )
        );
        return [.. keys.Select(key => key.Samples.Select(_ => terms.Dequeue()).ToArray())];
    }
}
