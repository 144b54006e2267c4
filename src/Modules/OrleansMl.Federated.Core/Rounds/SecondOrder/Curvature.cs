using OrleansMl.Core.Numerics;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>
/// One output's Hessian, as far as the sums of <see cref="NewtonLayout"/> determine it. Features are centered, so the bias is independent of
/// them. Two paired numbers are related through their ranks, and all other inputs count as unrelated.
/// </summary>
internal sealed class Curvature(
    NewtonLayout layout,
    double total,
    double[] sums,
    double[] squares,
    double[] pairs
)
{
    /// <summary>The prior variance of a ramp's weight around the number's linear trend, whose slope has the variance 1.</summary>
    private const double Roughness = 0.3;

    /// <summary>A step that is at most twice too long does not raise a quadratic loss.</summary>
    private const double MaxOvershoot = 2;

    /// <summary>Keeps divisions finite if all rows have the same value, or are predicted perfectly.</summary>
    private const double Floor = 1e-3;

    private readonly double _total = Math.Max(0, total) + Floor;

    /// <summary>Adds the gradient of a penalty on the distance from the start weights.</summary>
    public void AddPenalty(double[] gradient, double[] moved, double penalty)
    {
        foreach (var block in layout.Blocks)
        {
            var own = moved[block.First..(block.First + block.Count)];
            var pull = block.Ramps is null ? own : Matrices.Multiply(PriorOf(block), own);
            for (var i = 0; i < block.Count; i++)
                gradient[block.First + i] += penalty * pull[i];
        }
    }

    /// <summary>Returns the curvature of the same rows as the job's start saw them: without the new inputs and values, and with unrelated inputs.</summary>
    public Curvature Without(AddedFeatures added)
    {
        double[] ownSums = [.. sums];
        double[] ownSquares = [.. squares];
        var first = 0;
        foreach (var input in layout.Inputs)
        {
            var end = first + input.Width;
            if (added.Inputs.Contains(input.Name))
                foreach (var (i, value) in ModelGrowth.EncodeMissing(input).Index())
                {
                    ownSums[first + i] = total * value;
                    ownSquares[first + i] = total * value * value;
                }

            // A category's first feature stands for the unlisted values.
            for (var i = end - added.Values.GetValueOrDefault(input.Name); i < end; i++)
            {
                ownSums[first] += ownSums[i];
                ownSquares[first] += ownSquares[i];
                ownSums[i] = ownSquares[i] = 0;
            }
            first = end;
        }

        var ranks = layout
            .Paired.Select(block =>
                Matrices.Dot(block.RankWeights(), ownSums.AsSpan(block.First, block.Count))
            )
            .ToList();
        double[] products = [.. ranks.SelectMany(a => ranks.Select(b => a * b / _total))];
        return new(layout, total, ownSums, ownSquares, products);
    }

    /// <summary>Returns the curvature with a multiple of other rows.</summary>
    public Curvature Add(Curvature other, double factor)
    {
        var (otherTotal, otherSums, otherSquares, otherPairs) = other.GetSums();
        return new(
            layout,
            total + (factor * otherTotal),
            Sum(sums, otherSums),
            Sum(squares, otherSquares),
            Sum(pairs, otherPairs)
        );

        double[] Sum(double[] one, double[] two) => [.. one.Zip(two, (a, b) => a + (factor * b))];
    }

    /// <summary>Returns the Hessian times a change of the weights and the bias, as if the inputs were unrelated.</summary>
    public (double[] Weights, double Bias) Multiply(double[] change, double biasChange)
    {
        var shift = biasChange + (Matrices.Dot(sums, change) / _total);
        var product = Array.ConvertAll(sums, sum => sum * shift);
        foreach (var block in layout.Blocks)
        {
            var own = change[block.First..(block.First + block.Count)];
            var mean = Matrices.Dot(sums.AsSpan(block.First, block.Count), own) / _total;
            var centered = block.Ramps is null
                ? own.Select(
                    (value, i) =>
                        (squares[block.First + i] * value) - (sums[block.First + i] * mean)
                )
                : Matrices.Multiply(Describe(block).Covariance, own);
            foreach (var (i, value) in centered.Index())
                product[block.First + i] += value;
        }
        return (product, _total * shift);
    }

    /// <summary>Returns the sum over the rows of their curvature times the squared change of their score.</summary>
    public double Measure(double[] change, double biasChange)
    {
        var (weights, bias) = Multiply(change, biasChange);
        return Math.Max(0, Matrices.Dot(weights, change) + (bias * biasChange));
    }

    /// <summary>Returns what to subtract from the weights and from the bias.</summary>
    /// <param name="rounds">The number of rounds in the sums.</param>
    public (double[] Weights, double Bias) Solve(
        double[] gradient,
        double biasGradient,
        double penalty,
        double rounds
    )
    {
        var centered = new double[gradient.Length];
        for (var i = 0; i < centered.Length; i++)
            centered[i] = gradient[i] - (biasGradient * sums[i] / _total);

        var step = new double[gradient.Length];
        List<(double Assumed, double Largest)> groups = [];
        if (layout.Paired.Count > 0)
            groups.Add(SolveRamps(layout.Paired, centered, penalty, step));
        foreach (var block in layout.Blocks.Except(layout.Paired))
            groups.Add(
                block.Ramps is null
                    ? SolveDiagonal(block, centered, penalty, step)
                    : SolveRamps([block], centered, penalty, step)
            );

        // Inputs that repeat each other would each take the whole step. The Cauchy-Schwarz inequality bounds the true curvature along it.
        var root = groups.Sum(group => Math.Sqrt(group.Largest));
        var allowed = MaxOvershoot * Math.Sqrt(rounds) * groups.Sum(group => group.Assumed);
        var length = allowed < root * root ? allowed / (root * root) : 1;
        for (var i = 0; i < step.Length; i++)
            step[i] *= length;
        return (step, (biasGradient - Matrices.Dot(sums, step)) / _total);
    }

    private (double Total, double[] Sums, double[] Squares, double[] Pairs) GetSums() =>
        (total, sums, squares, pairs);

    private static double[,] PriorOf(FeatureBlock block)
    {
        var widths = Array.ConvertAll(block.Ramps!.Widths(), width => (double)width);
        var length = Roughness + Matrices.Dot(widths, widths);
        var precision = new double[block.Count, block.Count];
        for (var i = 0; i < block.Count; i++)
        for (var j = 0; j < block.Count; j++)
            precision[i, j] = ((i == j ? 1 : 0) - (widths[i] * widths[j] / length)) / Roughness;
        return precision;
    }

    private (double Assumed, double Largest) SolveDiagonal(
        FeatureBlock block,
        double[] gradient,
        double penalty,
        double[] step
    )
    {
        var along = 0.0;
        for (var i = block.First; i < block.First + block.Count; i++)
        {
            var square = Math.Max(0, squares[i]);
            step[i] = gradient[i] / (square + penalty);
            along += square * step[i] * step[i];
        }
        return (along, along);
    }

    /// <summary>Solves for one block, or for all paired ones. Returns the curvature along the step, as assumed and at most.</summary>
    private (double Assumed, double Largest) SolveRamps(
        IReadOnlyList<FeatureBlock> blocks,
        double[] gradient,
        double penalty,
        double[] step
    )
    {
        var numbers = blocks.Select(Describe).ToList();
        var features = blocks
            .SelectMany(
                (block, number) => Enumerable.Range(0, block.Count).Select(i => (number, i))
            )
            .ToList();
        var priors = blocks.Select(PriorOf).ToList();
        var hessian = new double[features.Count, features.Count];
        foreach (var (row, (a, i)) in features.Index())
        foreach (var (column, (b, j)) in features.Index())
            hessian[row, column] =
                a == b
                    ? numbers[a].Covariance[i, j] + (penalty * priors[a][i, j])
                    : numbers[a].Slopes[i] * RankCovariance(a, b) * numbers[b].Slopes[j];

        var places = features.ConvertAll(feature => blocks[feature.number].First + feature.i);
        var solution = SolveSystem(hessian, [.. places.Select(place => gradient[place])]);
        foreach (var (place, value) in places.Zip(solution))
            step[place] = value;

        // Each number's change splits into a multiple of its rank and a remainder. Only the remainders' relations are unknown.
        var changes = blocks.Select(block => step[block.First..(block.First + block.Count)]);
        var trends = numbers.Zip(changes, (n, change) => Matrices.Dot(n.Slopes, change)).ToList();
        var known = 0.0;
        for (var a = 0; a < numbers.Count; a++)
        for (var b = 0; b < numbers.Count; b++)
            known += trends[a] * RankCovariance(a, b) * trends[b];
        var remainders = changes
            .Select(
                (change, a) =>
                    Matrices.Dot(change, Matrices.Multiply(numbers[a].Covariance, change))
                    - (trends[a] * trends[a] * numbers[a].RankVariance)
            )
            .Select(remainder => Math.Max(0, remainder))
            .ToList();
        var root = remainders.Sum(Math.Sqrt);
        known = Math.Max(0, known);
        return (known + remainders.Sum(), known + (root * root));

        double RankCovariance(int a, int b) =>
            a == b
                ? numbers[a].RankVariance
                : pairs[(a * numbers.Count) + b]
                    - (numbers[a].RankSum * numbers[b].RankSum / _total);
    }

    /// <summary>Returns the centered products of a block's ramps, and their regression on the number's rank.</summary>
    private (double[,] Covariance, double[] Slopes, double RankSum, double RankVariance) Describe(
        FeatureBlock block
    )
    {
        var own = sums[block.First..(block.First + block.Count)];
        var covariance = new double[block.Count, block.Count];
        for (var i = 0; i < block.Count; i++)
        for (var j = 0; j < block.Count; j++)
        {
            // A ramp is 1 wherever a later one is above 0, so their product is the later one.
            var product = i == j ? squares[block.First + i] : own[Math.Max(i, j)];
            covariance[i, j] = product - (own[i] * own[j] / _total);
        }

        var weights = block.RankWeights();
        var withRank = Matrices.Multiply(covariance, weights);
        var variance = Math.Max(0, Matrices.Dot(weights, withRank)) + Floor;
        var slopes = Array.ConvertAll(withRank, value => value / variance);
        return (covariance, slopes, Matrices.Dot(weights, own), variance);
    }

    private static double[] SolveSystem(double[,] matrix, double[] right) =>
        Matrices.Solve(matrix, right)
        ?? throw new InvalidDataException(
            "The devices' sums are not those of the job's training graph, so the round was discarded."
        );
}
