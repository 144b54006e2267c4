using System.Numerics.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Embeddings;

/// <summary>Ranks all distinct positives for each distinct anchor, from the statistics of <see cref="TextEmbedding"/>. Batches have no effect.</summary>
internal sealed class RetrievalEvaluator : LossEvaluator
{
    /// <summary>Only this many rows are ranked, because the cost grows with their square.</summary>
    public const int MaxRows = 5_000;

    // The positions of a row's statistics.
    private const int Ndcg = 2;
    private const int ReciprocalRank = 3;

    // The positions of the texts' keys before the rows are ranked.
    private const int AnchorKey = 2;
    private const int PositiveKey = 4;

    public override EvaluationUnit Unit => EvaluationUnit.Query;

    public override IReadOnlyList<MetricInfo> Deciding { get; } =
    [RankedQueries.Ndcg, CommonMetrics.Loss];

    /// <summary>Replaces each row's embeddings by the scores of its anchor. A slice thus searches the same positives as the whole split.</summary>
    public static IReadOnlyList<ScoredRow> Rank(IReadOnlyList<ScoredRow> rows, int dimensions)
    {
        var positives = rows.Take(MaxRows)
            .DistinctBy(row => KeyOf(row, PositiveKey))
            .Select(row => (Key: KeyOf(row, PositiveKey), Embedding: EmbeddingOf(row, dimensions)))
            .ToList();
        var scores = rows.Take(MaxRows)
            .GroupBy(row => KeyOf(row, AnchorKey))
            .ToDictionary(anchor => anchor.Key, Search);
        return [.. rows.Select(WithScores)];

        (double Ndcg, double ReciprocalRank) Search(IGrouping<(double, double), ScoredRow> anchor)
        {
            var embedding = EmbeddingOf(anchor.First(), 0);
            var relevant = anchor.Select(row => KeyOf(row, PositiveKey)).ToHashSet();
            List<(float Score, float Relevance)> passages = new(positives.Count);
            foreach (var (key, positive) in positives)
            {
                // An anchor that is another row's positive would always find itself first.
                var isRelevant = relevant.Contains(key);
                if (isRelevant || key != anchor.Key)
                    passages.Add(
                        (TensorPrimitives.Dot<float>(embedding, positive), isRelevant ? 1 : 0)
                    );
            }

            return RankedQueries.Score(passages);
        }

        ScoredRow WithScores(ScoredRow row)
        {
            var anchor = KeyOf(row, AnchorKey);
            var (ndcg, reciprocalRank) = scores.GetValueOrDefault(anchor, (double.NaN, double.NaN));
            return new([row[Loss], row[Weight], ndcg, reciprocalRank], $"{anchor}");
        }

        float[] EmbeddingOf(ScoredRow row, int offset) =>
            [
                .. row
                    .Statistics.Skip(TextEmbedding.FirstValue + offset)
                    .Take(dimensions)
                    .Select(value => (float)value),
            ];
    }

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        base.AddUnit(sums, unit);
        sums.AddDefined(MetricNames.NdcgAt10, unit[0][Ndcg]);
        sums.AddDefined(MetricNames.MrrAt10, unit[0][ReciprocalRank]);
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.NdcgAt10, MetricNames.MrrAt10, MetricNames.Loss];

    private static (double, double) KeyOf(ScoredRow row, int position) =>
        (row[position], row[position + 1]);
}
