using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Ranks the items for one history at a time, as the exported graph does. Not thread-safe.</summary>
internal sealed class Recommender
{
    private readonly float[] _weights;
    private readonly BestItems _best = new(RecommendationEvaluator.Cutoff);

    public Recommender(ItemCounts counts, IReadOnlyList<double> weights)
    {
        Terms = new(counts);
        _weights = [.. weights.Select(weight => (float)weight)];
        Personalized = new(counts, item => Sum(Terms.PopularityOf(item), 0, ItemCounts.Scales));
        // The fitted weights correct the other terms, and on their own can reward rarity.
        Anonymous = new(counts, item => Terms.PopularityOf(item)[ItemCounts.RecentScale]);
    }

    public ScoreTerms Terms { get; }

    public IReadOnlyList<float> Weights => _weights;

    /// <summary>The part of the scores that all histories with a known item share.</summary>
    public ItemRanking Personalized { get; }

    /// <summary>The scores for a history without a known item.</summary>
    public ItemRanking Anonymous { get; }

    /// <summary>Returns the best items for the history of <see cref="Terms"/>.</summary>
    public (int Item, float Score)[] Recommend(IReadOnlySet<int> hidden)
    {
        var shared = Terms.OwnItems.Count > 0 ? Personalized : Anonymous;
        var own = Terms.OwnItems.ToHashSet();
        var popular = shared
            .Order.Where(item => !own.Contains(item) && !hidden.Contains(item))
            .Take(RecommendationEvaluator.Cutoff)
            .Where(item => Terms.SimilarityOf(item) == 0);
        var terms = new float[ScoreTerms.Count];
        foreach (
            var item in own.Concat(Terms.Neighbors)
                .Concat(popular)
                .Where(item => !hidden.Contains(item))
        )
        {
            Terms.Write(item, terms);
            // Similarity never lowers a score, so no item beyond the most popular ones can overtake them without it.
            var similarity = Math.Max(0, Sum(terms, ScoreTerms.Similarity, ScoreTerms.Own));
            _best.Offer(
                item,
                shared.Scores[item] + similarity + Sum(terms, ScoreTerms.Own, ScoreTerms.Count)
            );
        }

        var items = new int[RecommendationEvaluator.Cutoff];
        var scores = new float[items.Length];
        var count = _best.MoveTo(items, scores);
        return [.. items.Zip(scores).Take(count)];
    }

    private float Sum(ReadOnlySpan<float> terms, int from, int until)
    {
        var sum = 0f;
        for (var i = from; i < until; i++)
            sum += _weights[i] * terms[i];
        return sum;
    }
}
