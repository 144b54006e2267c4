using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Solves one output of a linear model. Its state is the network's weight and bias arrays, as doubles.</summary>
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
    private readonly Action _pulse;
    private NewtonStep? _newton;
    private bool _isSolved;

    public SolvedHead(
        HeadPlan head,
        TargetColumn target,
        DesignRows rows,
        double penalty,
        Action pulse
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
        _loss = LossOf(head, target);
        if (target.Weights is not null)
            _loss = new WeightedLoss(_loss, target);
        if (target.Offsets is not null)
            _loss = new OffsetLoss(_loss, target, rows.Rows);
        _penalty = penalty;
        _pulse = pulse;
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

        _newton ??= new NewtonStep(new LinearObjective(_rows, _loss, _penalty), _pulse)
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
        var solution = dual.TrySolve(IsRough ? RoughGap : FinalGap, _pulse);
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

    private RowLoss LossOf(HeadPlan head, TargetColumn target)
    {
        if (target is TargetColumn.Number number)
            return head.Loss switch
            {
                LossKind.Poisson or LossKind.Tweedie => new TweedieLoss(head, number),
                LossKind.MeanSquared => new SquaredLoss(head, number),
                // A fit from scratch with such a loss only compares penalties.
                _ => target.Offsets is null
                    ? new SquaredLoss(head, number)
                    : new RobustLoss(head, number),
            };

        var classes = target is TargetColumn.Binary ? [0, 1] : _present;
        var shares = TargetDistributions(head, classes);
        double[] totals = [.. shares.Select(share => share.Sum())];
        var places = new int[classes[^1] + 1];
        for (var k = 0; k < classes.Length; k++)
            places[classes[k]] = k;
        var mixed = new double[classes.Length];

        if (target is TargetColumn.Binary || _paired)
            return new LogisticLoss(SharesOf);
        return new SoftmaxLoss(classes.Length, SharesOf, TotalOf);

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        double TotalOf(int row) =>
            target.Probabilities is null ? totals[ClassOf(row)] : SharesOf(row).Sum();

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        int ClassOf(int row) =>
            target is TargetColumn.Category category
                ? places[category.Classes[row][0]]
                : (int)((TargetColumn.Binary)target).Flags[row][0];

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        double[] SharesOf(int row)
        {
            if (target.Probabilities is not { } labels)
                return shares[ClassOf(row)];

            // A probabilistic label mixes the rows of all classes. Off the diagonal, only label smoothing adds weight.
            var probabilities = labels[row];
            for (var k = 0; k < classes.Length; k++)
            {
                var own = probabilities[classes[k]];
                var other = (k + 1) % classes.Length;
                mixed[k] = (own * shares[k][k]) + ((1 - own) * shares[other][k]);
            }
            return mixed;
        }
    }

    /// <summary>Returns each true class's weighted target distribution, with label smoothing applied.</summary>
    private static double[][] TargetDistributions(HeadPlan head, int[] classes) =>
        [
            .. classes.Select(truth =>
                classes
                    .Select(other =>
                        (
                            (other == truth ? 1 - head.LabelSmoothing : 0)
                            + (head.LabelSmoothing / (double)classes.Length)
                        ) * (head.ClassWeights.Count > 0 ? head.ClassWeights[other] : 1)
                    )
                    .ToArray()
            ),
        ];
}
