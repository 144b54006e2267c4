using OrleansMl.Core.Training.Tasks.Recommendations;
using static OrleansMl.Engines.Torch.Tasks.Recommendations.ItemCounts;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Computes the terms of the items' scores for one history at a time. <see cref="RecommenderExporter"/> writes the same formulas.</summary>
internal sealed class ScoreTerms(ItemCounts counts)
{
    // The positions of the terms, after those of the popularity.
    public const int Similarity = Scales;
    public const int Own = Similarity + 2;
    public const int Count = Own + 3;

    /// <summary>Only the neighbors of a history's newest items count.</summary>
    public const int MaxScoredItems = 200;

    public const float SimilarityScale = 100;
    public const float MinWeightSum = 1e-20f;
    private const float PopularityOffset = 0.1f;

    private readonly float[] _popularity = Array.ConvertAll(counts.Popularity, users =>
        MathF.Log(PopularityOffset + users)
    );
    private readonly (float Newest, float All)[] _similarities = new (float, float)[
        counts.Items.Length
    ];
    private readonly Dictionary<int, HistoryItem<int>> _own = [];
    private readonly List<int> _neighbors = [];

    public ItemCounts Counts => counts;

    /// <summary>The history's known items.</summary>
    public IReadOnlyCollection<int> OwnItems => _own.Keys;

    /// <summary>The other items that are similar to the history.</summary>
    public IEnumerable<int> Neighbors => _neighbors.Where(item => !_own.ContainsKey(item));

    /// <summary>The number of events with known items.</summary>
    public long Events => _own.Values.Sum(item => (long)item.Events);

    public void SetHistory(IReadOnlyList<HistoryItem<int>> history)
    {
        _neighbors.ForEach(item => _similarities[item] = default);
        _neighbors.Clear();
        _own.Clear();
        foreach (var item in history.Where(item => counts.Knows(item.Item)))
            _own[item.Item] = item;

        var scored = history
            .Take(MaxScoredItems)
            .Where(item => counts.Knows(item.Item))
            .Select(item =>
                (item.Item, Newest: float.Exp2(-item.Age), All: 1 / MathF.Sqrt(1 + item.Age))
            )
            .ToList();
        var newestSum = Math.Max(MinWeightSum, scored.Sum(item => item.Newest));
        var allSum = Math.Max(MinWeightSum, scored.Sum(item => item.All));
        foreach (var (item, newest, all) in scored)
        {
            for (var i = item * Width; i < (item + 1) * Width && counts.Similarities[i] > 0; i++)
            {
                ref var sums = ref _similarities[counts.Neighbors[i]];
                if (sums.All == 0)
                    _neighbors.Add(counts.Neighbors[i]);
                sums.Newest += newest / newestSum * counts.Similarities[i];
                sums.All += all / allSum * counts.Similarities[i];
            }
        }
    }

    public ReadOnlySpan<float> PopularityOf(int item) => _popularity.AsSpan(item * Scales, Scales);

    /// <summary>Returns an item's share in the sample of a query's neighbors.</summary>
    public float SimilarityOf(int item) => _similarities[item].Newest + _similarities[item].All;

    public void Write(int item, Span<float> terms)
    {
        terms[..Count].Clear();
        PopularityOf(item).CopyTo(terms);
        if (_own.TryGetValue(item, out var own))
        {
            terms[Own] = 1;
            terms[Own + 1] = MathF.Log(own.Events);
            terms[Own + 2] = 1f / (1 + own.Age);
        }
        else
        {
            terms[Similarity] = MathF.Log(1 + (SimilarityScale * _similarities[item].Newest));
            terms[Similarity + 1] = MathF.Log(1 + (SimilarityScale * _similarities[item].All));
        }
    }
}
