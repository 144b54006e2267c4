using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;
using static OrleansMl.Engines.Torch.Tasks.Recommendations.ScoreTerms;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Fits the terms' weights by Newton's method, with a softmax over sampled items that is corrected for their probability.</summary>
internal sealed class WeightFit
{
    /// <summary>The expected size of each of a query's samples: of all items, of popular ones, of its neighbors and of its own items.</summary>
    private const double SampleSize = 75;

    private const int MaxSteps = 30;
    private const int MaxHalvings = 20;
    private const double MinGain = 1e-3;

    /// <summary>Keeps the sum of the popularity's weights from falling below 0, where every new item would lead the lists.</summary>
    private const double RarityPenalty = 1e4;

    /// <summary>The center of the L2 penalty. A term keeps this weight if the validation events say nothing about it.</summary>
    private static readonly double[] Prior = [0, 0.5, 0.1, 1, 0.5, 0, 0.5, 0.5];

    /// <summary>For each query: its sampled items' terms, their log weights, and the mean terms of the wanted items.</summary>
    private readonly List<(float[] Terms, float[] Offsets, float[] Wanted)> _queries = [];
    private readonly ScoreTerms _terms;
    private readonly double[] _probabilities;
    private readonly int[] _common;
    private SplitMix64 _random = new(seed: 0);

    public WeightFit(ItemCounts counts)
    {
        _terms = new(counts);
        var items = Enumerable.Range(0, counts.Items.Length);
        var known = items.Count(counts.Knows);
        var recent = Math.Max(double.Epsilon, items.Sum(item => (double)RecentUsersOf(item)));
        _probabilities =
        [
            .. items.Select(item =>
                counts.Knows(item)
                    ? Math.Min(1, SampleSize * ((1.0 / known) + (RecentUsersOf(item) / recent)))
                    : 0
            ),
        ];
        _common = [.. items.Where(item => Draw(_probabilities[item]))];

        float RecentUsersOf(int item) =>
            counts.Popularity[(item * ItemCounts.Scales) + ItemCounts.RecentScale];
    }

    /// <summary>Adds a query, unless the model knows none of its earlier or none of its wanted items.</summary>
    public void Add(Query query)
    {
        _terms.SetHistory(query.Summarize().Items);
        var wanted = query.Wanted.Select(each => each.Item).Where(_terms.Counts.Knows).ToList();
        if (wanted.Count == 0 || _terms.OwnItems.Count == 0)
            return;

        var similarity = _terms.Neighbors.Sum(item => (double)_terms.SimilarityOf(item));
        var own = _terms.OwnItems.ToHashSet();
        var sample = _common
            .Union(own.Concat(_terms.Neighbors).Where(item => Draw(PersonalProbabilityOf(item))))
            .Except(wanted)
            .ToList();
        var terms = new float[(wanted.Count + sample.Count) * Count];
        foreach (var (i, item) in wanted.Concat(sample).Index())
            _terms.Write(item, terms.AsSpan(i * Count));

        var mean = new float[Count];
        for (var i = 0; i < wanted.Count * Count; i++)
            mean[i % Count] += terms[i] / wanted.Count;
        var offsets = sample.Select(item =>
            (float)-Math.Log(1 - ((1 - _probabilities[item]) * (1 - PersonalProbabilityOf(item))))
        );
        _queries.Add((terms, [.. new float[wanted.Count], .. offsets], mean));

        double PersonalProbabilityOf(int item) =>
            Math.Min(
                1,
                own.Contains(item)
                    ? SampleSize / own.Count
                    : SampleSize * _terms.SimilarityOf(item) / Math.Max(double.Epsilon, similarity)
            );
    }

    public double[] Solve(Action beat)
    {
        double[] weights = [.. Prior];
        var current = Evaluate(weights);
        for (var step = 0; step < MaxSteps; step++)
        {
            beat();
            var direction = Matrices.Solve(current.Hessian, current.Gradient);
            if (direction is null || Matrices.Dot(direction, current.Gradient) < MinGain)
                break;

            for (var halving = 0; halving < MaxHalvings; halving++)
            {
                double[] moved =
                [
                    .. weights.Zip(direction, (weight, change) =>
                        weight - Math.ScaleB(change, -halving)
                    ),
                ];
                if (Evaluate(moved) is var next && next.Loss < current.Loss)
                {
                    weights = moved;
                    current = next;
                    break;
                }
            }
        }
        return weights;
    }

    private bool Draw(double probability) => _random.NextDouble() < probability;

    private (double Loss, double[] Gradient, double[,] Hessian) Evaluate(double[] weights)
    {
        double[] gradient = [.. weights.Zip(Prior, (weight, prior) => weight - prior)];
        var loss = Matrices.Dot(gradient, gradient) / 2;
        var hessian = new double[Count, Count];
        for (var i = 0; i < Count; i++)
            hessian[i, i] = 1;

        var rarityReward = Math.Min(0, weights.Take(ItemCounts.Scales).Sum());
        loss += RarityPenalty * rarityReward * rarityReward / 2;
        for (var i = 0; i < ItemCounts.Scales && rarityReward < 0; i++)
        {
            gradient[i] += RarityPenalty * rarityReward;
            for (var j = 0; j <= i; j++)
                hessian[i, j] += RarityPenalty;
        }

        foreach (var (terms, offsets, wanted) in _queries)
        {
            var shares = new double[offsets.Length];
            for (var row = 0; row < shares.Length; row++)
                shares[row] = offsets[row] + Dot(terms.AsSpan(row * Count, Count), weights);
            var highest = shares.Max();
            for (var row = 0; row < shares.Length; row++)
                shares[row] = Math.Exp(shares[row] - highest);
            var sum = shares.Sum();
            loss += highest + Math.Log(sum) - Dot(wanted, weights);

            var mean = new double[Count];
            for (var row = 0; row < shares.Length; row++)
                AddRow(terms.AsSpan(row * Count, Count), shares[row] / sum, mean, hessian);
            for (var i = 0; i < Count; i++)
            {
                gradient[i] += mean[i] - wanted[i];
                for (var j = 0; j <= i; j++)
                    hessian[i, j] -= mean[i] * mean[j];
            }
        }
        return (loss, gradient, hessian);
    }

    /// <summary>Adds to the Hessian's lower triangle, which is all that the solver reads.</summary>
    private static void AddRow(
        ReadOnlySpan<float> terms,
        double share,
        double[] mean,
        double[,] hessian
    )
    {
        for (var i = 0; i < Count; i++)
        {
            var weighted = share * terms[i];
            mean[i] += weighted;
            for (var j = 0; j <= i && weighted != 0; j++)
                hessian[i, j] += weighted * terms[j];
        }
    }

    private static double Dot(ReadOnlySpan<float> terms, double[] weights)
    {
        var sum = 0.0;
        for (var i = 0; i < Count; i++)
            sum += terms[i] * weights[i];
        return sum;
    }
}
