namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// The point with the smallest sum of distances to all updates, by smoothed Weiszfeld steps (Pillutla et al. 2019, arXiv
/// 1912.13445, algorithm 2). Withstands less than half of the updates being wrong.
/// </summary>
/// <remarks>
/// Every step's point is a weighted mean of the updates, and its distances follow from their products: the steps work on the
/// weights alone, and the updates are read once before them and once after.
/// </remarks>
public sealed class GeometricMedian : IRobustRule
{
    /// <summary>In a job's <c>aggregation.rule</c>.</summary>
    public const string Name = "geometric_median";

    /// <summary>A distance below this share of the honest updates' own counts as this: an update that the point lies on would weigh infinitely.</summary>
    private const double Smoothing = 1e-6;

    /// <summary>The steps end when one is shorter than this share of the honest updates' distances.</summary>
    private const double Precision = 1e-10;

    /// <inheritdoc/>
    public int Least(int byzantine) => checked((2 * byzantine) + 1);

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

    /// <summary>The updates' weights in the geometric median, by <see cref="GramMatrix.Order"/>; their sum is 1.</summary>
    private static double[] Weigh(GramMatrix gram, CancellationToken cancellationToken)
    {
        // Less than half are wrong, so the middle one of an honest update's distances is no longer than one between honest ones.
        var distances = new double[gram.Count];
        for (var i = 0; i < distances.Length; i++)
            distances[i] = MiddleDistance(gram, gram.Order[i]);
        var scale = distances.Min();
        if (scale == 0)
        {
            // More than half are the same, and that is the median.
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
            // The weights' changes add up to 0, so the point moves by the sum of change · (update − point): at most by this.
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
    /// Distances from the updates to their weighted mean z: ‖x − z‖² = x·x − 2 x·z + z·z. A far update has a small weight here, so
    /// that its products stay small too; in the same formula by distances alone, its square would drown the others.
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
            sum += weights[i] = scale / Math.Max(distances[i], Smoothing * scale);
        for (var i = 0; i < weights.Length; i++)
            weights[i] /= sum;
        return weights;
    }
}
