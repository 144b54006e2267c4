using System.Numerics.Tensors;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Embeddings;

/// <summary>Ranks all distinct positives for each distinct anchor, from the statistics of <see cref="TextEmbedding"/>. Batches have no effect.</summary>
/// <param name="dimensions">The length of an embedding.</param>
internal sealed class RetrievalMetrics(int dimensions) : IRankingMetrics
{
    /// <summary>Only this many rows are ranked, because the cost grows with their square.</summary>
    public const int MaxRows = 5_000;

    private readonly Dictionary<
        (float, float),
        (float[] Embedding, HashSet<(float, float)> Positives)
    > _anchors = [];
    private readonly Dictionary<(float, float), float[]> _positives = [];
    private int _rows;

    public void Add(ReadOnlySpan<float> row)
    {
        if (_rows == MaxRows)
            return;

        _rows++;
        var (anchor, positive) = ((row[2], row[3]), (row[4], row[5]));
        var embeddings = row[TextEmbedding.FirstValue..];
        _anchors.TryAdd(anchor, (embeddings[..dimensions].ToArray(), []));
        _positives.TryAdd(positive, embeddings[dimensions..].ToArray());
        _anchors[anchor].Positives.Add(positive);
    }

    public void AddTo(Dictionary<string, double> metrics)
    {
        var queries = new RankedQueries();
        List<(float Score, float Relevance)> passages = [];
        foreach (var (anchor, (embedding, relevant)) in _anchors)
        {
            passages.Clear();
            foreach (var (key, positive) in _positives)
            {
                // An anchor that is another row's positive would always find itself first.
                var isRelevant = relevant.Contains(key);
                if (isRelevant || key != anchor)
                    passages.Add(
                        (TensorPrimitives.Dot<float>(embedding, positive), isRelevant ? 1 : 0)
                    );
            }

            queries.Add(passages);
        }

        queries.AddTo(metrics);
    }
}
