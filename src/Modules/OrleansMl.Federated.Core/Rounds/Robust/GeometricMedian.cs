using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Finds the point that minimizes the sum of distances to all updates, by smoothed Weiszfeld iterations (Pillutla et al. 2019, arXiv
/// 1912.13445, algorithm 2). Robust while fewer than half of the updates are corrupt.
/// </summary>
/// <remarks>
/// Each iterate is a weighted mean of the updates, so its distances follow from their dot products. The iterations use only the weights; the
/// updates are read once before and once after.
/// </remarks>
public sealed class GeometricMedian : IRobustRule
{
    /// <summary>The rule's name in <c>aggregation.rule</c>.</summary>
    public const string Name = "geometric_median";

    /// <summary>The floor on distances, relative to those between honest updates. Without it, an update at the current point would get infinite weight.</summary>
    private const double Smoothing = 1e-6;

    /// <summary>The step length at which iteration stops, relative to the distances between honest updates.</summary>
    private const double Precision = 1e-10;

    /// <inheritdoc/>
    public int MinUpdates(int byzantine) => checked((2 * byzantine) + 1);

    /// <inheritdoc/>
    public void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        RobustRules.Check(this, Name, 0, updates);
        var gram = GramMatrix.Of(updates, workers, cancellationToken);
        var weights = Weigh(gram, cancellationToken);
        WeightedUpdates.Combine(
            updates,
            [.. gram.Order.Zip(weights)],
            sink,
            workers,
            cancellationToken
        );
    }

    /// <summary>Computes the updates' weights in the geometric median, in <see cref="GramMatrix.Order"/>. They sum to 1.</summary>
    private static double[] Weigh(GramMatrix gram, CancellationToken cancellationToken)
    {
        // Fewer than half are corrupt, so an honest update's median distance is bounded by a distance between honest updates.
        var distances = new double[gram.Count];
        for (var i = 0; i < distances.Length; i++)
            distances[i] = MiddleDistance(gram, gram.Order[i]);
        var scale = distances.Min();
        if (scale == 0)
        {
            // More than half of the updates are identical, so they are the median.
            var same = distances.Count(static distance => distance == 0);
            return [.. distances.Select(distance => distance == 0 ? 1.0 / same : 0)];
        }
        var products = new double[gram.Count][];
        for (var i = 0; i < products.Length; i++)
            products[i] = [.. gram.Order.Select(other => gram[gram.Order[i], other])];
        var weights = ToWeights(distances, scale);
        var maxSteps = GetMaxSteps(gram.Count);
        for (var step = 0; step < maxSteps; step++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            SetDistances(products, weights, distances);
            var next = ToWeights(distances, scale);
            // The weight changes sum to 0, so the point moves by the sum of change · (update − point), which this bounds.
            var moved = 0.0;
            for (var i = 0; i < next.Length; i++)
                moved += Math.Abs(next[i] - weights[i]) * distances[i];
            weights = next;
            if (moved <= Precision * scale)
                break;
        }
        return weights;
    }

    /// <summary>
    /// About 50 steps are usual, but a few nearly collinear updates can need tens of thousands. A step costs count² multiplications,
    /// so small rounds can afford a higher limit.
    /// </summary>
    private static int GetMaxSteps(int count) =>
        Math.Clamp(100_000_000 / count / count, 1_000, 100_000);

    private static double MiddleDistance(GramMatrix gram, int update)
    {
        var squares = new double[gram.Count];
        for (var other = 0; other < squares.Length; other++)
            squares[other] = gram.SquaredDistance(update, other);
        Array.Sort(squares);
        return Math.Sqrt(squares[squares.Length / 2]);
    }

    /// <summary>
    /// Computes each update's distance to the weighted mean z as ‖x − z‖² = x·x − 2 x·z + z·z. A distant update has a small weight, so its
    /// terms stay small; in a formula based on pairwise distances, its square would swamp the others.
    /// </summary>
    private static void SetDistances(double[][] products, double[] weights, double[] distances)
    {
        var square = 0.0;
        for (var i = 0; i < weights.Length; i++)
        {
            var product = 0.0;
            var row = products[i];
            for (var j = 0; j < row.Length; j++)
                product += weights[j] * row[j];
            distances[i] = product;
            square += weights[i] * product;
        }
        for (var i = 0; i < weights.Length; i++)
            distances[i] = Math.Sqrt(Math.Max(0, products[i][i] - (2 * distances[i]) + square));
    }

    /// <summary>Weights in inverse proportion to distances.</summary>
    private static double[] ToWeights(double[] distances, double scale)
    {
        var weights = new double[distances.Length];
        var sum = 0.0;
        for (var i = 0; i < weights.Length; i++)
        {
            weights[i] = scale / Math.Max(distances[i], Smoothing * scale);
            sum += weights[i];
        }
        for (var i = 0; i < weights.Length; i++)
            weights[i] /= sum;
        return weights;
    }
}
