using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Takes the steps of a truncated Newton method (Dembo, Eisenstat and Steihaug 1982).</summary>
/// <remarks>
/// Each step solves the Newton system approximately, by preconditioned conjugate gradients. Those need only products of the Hessian with a
/// vector, one pass over the rows each, so the Hessian is never formed, and thousands of columns, millions of rows and collinear features are
/// no obstacle. The system is solved roughly far from the optimum and more exactly near it. The preconditioner is the Hessian's diagonal, until
/// that has cost as many passes as computing <see cref="BlockPreconditioner"/> would. A backtracking line search with the Armijo condition sets
/// the step's length, and the method stops when the Newton decrement is negligible.
/// </remarks>
/// <param name="objective">Convex.</param>
/// <param name="heartbeat">Called before each pass over the rows; may throw to stop.</param>
internal sealed class NewtonStep(LinearObjective objective, Action heartbeat)
{
    /// <summary>The convergence threshold on the remaining gain per row: an error of one millionth of the target's standard deviation.</summary>
    private const double Tolerance = 1e-12;

    /// <summary>The same with a vocabulary, as a fraction of the objective. Its weights are so uncertain that further digits would only cost passes.</summary>
    private const double VocabularyTolerance = 1e-4;

    /// <summary>The fraction of the gradient that a direction may leave unsolved, far from the solution.</summary>
    private const double RoughAccuracy = 0.1;

    /// <summary>The same for a quadratic, which is solved in one step.</summary>
    private const double ExactAccuracy = 1e-9;

    private const double SufficientShare = 1e-4;

    /// <summary>A step that achieves less of the decrease that its slope promises may have overshot. One to a quadratic's minimum achieves 0.5.</summary>
    private const double GoodShare = 0.4;

    private const int MaxPasses = 1_000;
    private const int MaxHalvings = 40;

    private readonly double[] _gradient = new double[objective.Length];
    private readonly double[] _other = new double[objective.Length];

    /// <summary>Whether the solution only serves to compare penalties.</summary>
    public bool IsRough { get; init; }

    /// <summary>The mean loss before the last step.</summary>
    public double Loss { get; private set; }

    /// <summary>The last step's squared Newton decrement, as a fraction of the objective before it.</summary>
    public double RelativeGain { get; private set; }

    /// <summary>Takes a step. Returns false if the weights have converged.</summary>
    public bool Take(double[] weights)
    {
        heartbeat();
        // The steps are centered, so they could not remove a mean that the initial weights have.
        objective.Center(weights);
        var value = objective.Evaluate(weights, _gradient);
        Loss = value / objective.Rows;
        var direction = Solve();
        var gain = 0.0;
        for (var i = 0; i < direction.Length; i++)
            gain -= direction[i] * _gradient[i];
        if (
            !(
                gain
                > (
                    objective.HasVocabulary
                        ? VocabularyTolerance * value
                        : Tolerance * objective.Rows
                )
            )
        )
            return false;
        RelativeGain = gain / value;
        var length = objective.IsQuadratic ? 1 : FindLength(weights, direction, value, gain);
        if (length == 0)
            return false;
        for (var i = 0; i < weights.Length; i++)
            weights[i] += length * direction[i];
        return true;
    }

    /// <summary>Returns the Newton direction, which minimizes the local quadratic model.</summary>
    private double[] Solve()
    {
        var diagonal = objective.Diagonal();
        var direction = new double[_gradient.Length];
        var rest = Array.ConvertAll(_gradient, slope => -slope);

        // The blocks are computed only once the diagonal has cost as much, so that neither way takes more than twice the better one's time.
        var passes = Math.Min(objective.CostOfBlocks, MaxPasses);
        if (!Improve(direction, rest, Divide, passes) && passes < MaxPasses)
            Improve(direction, rest, objective.Blocks(heartbeat).Apply, MaxPasses - passes);
        return direction;

        void Divide(double[] vector)
        {
            // Padding and unused categories have no gradient.
            for (var i = 0; i < vector.Length; i++)
                vector[i] = diagonal[i] > 0 ? vector[i] / diagonal[i] : 0;
        }
    }

    /// <summary>Runs preconditioned conjugate gradients on a direction and its residual. Returns false if the passes ran out.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Improve(
        double[] direction,
        double[] rest,
        Action<double[]> preconditioner,
        int passes
    )
    {
        var scaled = new double[rest.Length];
        Precondition(_gradient, scaled);
        var slope = Math.Sqrt(Dot(_gradient, scaled));
        var accuracy = AccuracyAt(slope);

        var conjugate = new double[rest.Length];
        Precondition(rest, conjugate);
        var sum = Dot(rest, conjugate);
        for (var pass = 0; Math.Sqrt(sum) > accuracy * slope; pass++)
        {
            if (pass == passes)
                return false;

            heartbeat();
            objective.HessianVectorProduct(conjugate, _other);
            var curvature = Dot(conjugate, _other);
            if (!(curvature > 0))
                break;

            var length = sum / curvature;
            for (var i = 0; i < rest.Length; i++)
            {
                direction[i] += length * conjugate[i];
                rest[i] -= length * _other[i];
            }

            Precondition(rest, scaled);
            var next = Dot(rest, scaled);
            for (var i = 0; i < rest.Length; i++)
                conjugate[i] = scaled[i] + (next / sum * conjugate[i]);
            sum = next;
        }
        return true;

        void Precondition(double[] vector, double[] result)
        {
            vector.CopyTo(result, 0);
            objective.Center(result);
            preconditioner(result);
            objective.Center(result);
        }
    }

    /// <summary>Returns the relative residual at which conjugate gradients stop, given the preconditioned gradient's norm.</summary>
    private double AccuracyAt(double slope)
    {
        if (objective.HasVocabulary || IsRough)
            return RoughAccuracy;
        if (objective.IsQuadratic)
            return ExactAccuracy;

        // It tightens near the solution, but digits beyond the tolerance would only cost passes.
        var distance = slope / Math.Sqrt(objective.Rows);
        var sufficient = RoughAccuracy * Math.Sqrt(Tolerance) / distance;
        return Math.Min(RoughAccuracy, Math.Max(Math.Sqrt(distance), sufficient));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static double Dot(double[] x, double[] y)
    {
        var sum = 0.0;
        for (var i = 0; i < x.Length; i++)
            sum += x[i] * y[i];
        return sum;
    }

    /// <summary>
    /// Finds a step length with sufficient decrease; 0 if rounding prevents any. A poor step is halved for as long as that helps: with many
    /// classes, the first step overshoots to where the probabilities are saturated, and the way back takes hundreds of passes.
    /// </summary>
    private double FindLength(double[] weights, double[] direction, double value, double gain)
    {
        var there = new double[weights.Length];
        var length = 1.0;
        var best = (Length: 0.0, Decrease: 0.0);
        for (var i = 0; i < MaxHalvings; i++, length /= 2)
        {
            heartbeat();
            for (var j = 0; j < weights.Length; j++)
                there[j] = weights[j] + (length * direction[j]);
            var reached = objective.Evaluate(there, _other);
            var decrease = value - reached;
            if (best.Length > 0 && !(decrease > best.Decrease))
                break;
            if (decrease >= GoodShare * length * gain)
                return length;
            if (reached <= value - (SufficientShare * length * gain))
                best = (length, decrease);
        }
        return best.Length;
    }
}
