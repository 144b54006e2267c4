using OrleansMl.Core.Search.Probes;

namespace OrleansMl.Labeling.Active;

/// <summary>Chooses the rows whose labels help a classifier most. Deterministic and CPU-bound: call it off the thread pool. Not thread-safe.</summary>
/// <param name="features">All rows.</param>
/// <param name="labeled">The rows with labels.</param>
/// <param name="classes">The number of classes.</param>
/// <param name="seed">Seeds the learner and the sampling.</param>
public sealed class ActiveSelection(
    RowFeatures features,
    IReadOnlyList<LabeledRow> labeled,
    int classes,
    ulong seed
)
{
    /// <summary>The number of labels from which a classifier guides the selection.</summary>
    public const int MinLabels = 20;

    private const int BatchRows = 10;
    private const int ShortlistRows = 40;

    /// <summary>Whether there are enough labels, of at least two classes, for a classifier's uncertainty to mean something.</summary>
    public bool CanLearn =>
        labeled.Count >= MinLabels && labeled.Any(row => row.Class != labeled[0].Class);

    private ActiveLearner Learner => field ??= new ActiveLearner(features, labeled, classes, seed);

    /// <summary>Returns uncertain rows once a classifier can be trained, and diverse rows before that.</summary>
    public IReadOnlyList<int> Choose(IReadOnlyList<int> candidates, int count)
    {
        ArgumentNullException.ThrowIfNull(candidates);
        if (count == 0 || candidates.Count == 0)
            return [];
        return CanLearn ? Uncertain(candidates, count) : Diverse(candidates, count);
    }

    /// <summary>Returns rows that represent the clusters which the labeled rows do not cover.</summary>
    public IReadOnlyList<int> Diverse(IReadOnlyList<int> candidates, int count) =>
        DiverseRows.Choose(features, candidates, [.. labeled.Select(row => row.Row)], count, seed);

    // Margin sampling alone would fill a batch with near-duplicates. The first rows do not depend on how many are requested.
    private List<int> Uncertain(IReadOnlyList<int> candidates, int count)
    {
        List<int> ranked = [.. candidates.OrderBy(Learner.Margin).Take(count + ShortlistRows)];
        var chosen = new List<int>();
        while (chosen.Count < count && ranked.Count > 0)
        {
            var batch = DiverseRows.Choose(
                features,
                [.. ranked.Take(ShortlistRows)],
                chosen,
                Math.Min(BatchRows, count - chosen.Count),
                seed
            );
            chosen.AddRange(batch);
            ranked.RemoveAll(batch.Contains);
        }
        return chosen;
    }
}
