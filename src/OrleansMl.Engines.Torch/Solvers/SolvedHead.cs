using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Solves one output of a linear model. Its state is the weight and bias arrays, as doubles.</summary>
/// <remarks>
/// The problem is a generalized linear model with an L2 penalty, which is convex. It is solved by <see cref="NewtonStep"/>, or by
/// <see cref="DualAscent"/> for a softmax over sparse text. The solver's parameters are fewer than the model's: two classes share one score,
/// and a class without rows gets none, because its optimal bias would be minus infinity. This class translates between the two layouts.
/// </remarks>
internal sealed class SolvedHead
{
    /// <summary>The logit of a class absent from the training rows, making it practically impossible.</summary>
    private const double AbsentClassLogit = -30;

    /// <summary>The weights of a vocabulary are so uncertain that a smaller duality gap would only cost passes.</summary>
    private const double FinalGap = 1e-3;

    /// <summary>The gap is measured during a pass, so it is several times smaller afterwards.</summary>
    private const double RoughGap = 0.05;

    private readonly DesignRows _rows;
    private readonly int _width;
    private readonly int _outputs;
    private readonly int[] _present;
    private readonly bool _paired;
    private readonly RowLoss _loss;
    private readonly double _penalty;
    private readonly Action _heartbeat;
    private NewtonStep? _newton;
    private bool _isSolved;

    public SolvedHead(
        HeadPlan head,
        TargetColumn target,
        DesignRows rows,
        double penalty,
        Action heartbeat
    )
    {
        _rows = rows;
        var layer = (LinearLayer)head.Layers[0];
        _width = layer.Inputs;
        _outputs = layer.Outputs;
        // An earlier model predicts all of its classes, whichever the rows have.
        _present =
            target.Offsets is not null ? [.. Enumerable.Range(0, _outputs)]
            : target is TargetColumn.Category category
                ?
                [
                    .. Enumerable
                        .Range(0, rows.Rows)
                        .Select(row => category.Classes[row][0])
                        .Distinct()
                        .Order(),
                ]
            : [0];
        // Two classes share one score s, with logits ±s/2.
        _paired = _outputs == 2 && _present.Length == 2;
        _loss = RowLosses.Of(head, target, _present);
        if (target.Weights is not null)
            _loss = new WeightedLoss(_loss, target);
        if (target.Offsets is not null)
            _loss = new OffsetLoss(_loss, target, rows.Rows);
        _penalty = penalty;
        _heartbeat = heartbeat;
    }

    /// <summary>Whether the solution only serves to compare penalties.</summary>
    public bool IsRough { get; init; }

    /// <summary>The mean loss before the last step.</summary>
    public double Loss { get; private set; }

    /// <inheritdoc cref="NewtonStep.RelativeGain"/>
    public double RelativeGain => _newton?.RelativeGain ?? 0;

    private int Stride => _rows.Places.Count + 1;

    /// <summary>Takes a step. Returns false, leaving the arrays unchanged, if they have converged.</summary>
    /// <param name="weight">Outputs × joined features.</param>
    /// <param name="bias">One value per output.</param>
    public bool Step(double[] weight, double[] bias)
    {
        if (_isSolved)
            return false;

        if (_newton is null && TrySolveDual() is { } solution)
        {
            _isSolved = true;
            Copy(solution, weight, bias, read: false);
            return true;
        }

        _newton ??= new NewtonStep(new LinearObjective(_rows, _loss, _penalty), _heartbeat)
        {
            IsRough = IsRough,
        };
        var weights = new double[Stride * _loss.Outputs];
        Copy(weights, weight, bias, read: true);
        var hasMoved = _newton.Take(weights);
        Loss = _newton.Loss;
        if (hasMoved)
            Copy(weights, weight, bias, read: false);
        return hasMoved;
    }

    // It ignores the current weights, so a resumed run gets the same result.
    private double[]? TrySolveDual()
    {
        if (_loss is not SoftmaxLoss { Outputs: > 1 } softmax || !DualAscent.Suits(_rows, _penalty))
            return null;

        var dual = new DualAscent(_rows, softmax, _penalty);
        var solution = dual.TrySolve(IsRough ? RoughGap : FinalGap, _heartbeat);
        Loss = dual.Loss;
        return solution;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Copy(double[] weights, double[] weight, double[] bias, bool read)
    {
        if (!read)
            Array.Fill(bias, AbsentClassLogit);
        int[] places = [.. _rows.Places];
        for (var k = 0; k < _loss.Outputs; k++)
        {
            var own = weights.AsSpan(k * Stride, Stride);
            var output = _paired ? 1 : _present[k];
            for (var i = 0; i < places.Length; i++)
            {
                if (places[i] is >= 0 and var place)
                    Copy(ref own[i], weight, place, output, _width);
            }
            Copy(ref own[^1], bias, 0, output, 1);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        void Copy(ref double own, double[] array, int place, int output, int width)
        {
            if (read)
                own = array[(output * width) + place] * (_paired ? 2 : 1);
            else if (_paired)
            {
                array[place] = -own / 2;
                array[width + place] = own / 2;
            }
            else
                array[(output * width) + place] = own;
        }
    }
}
