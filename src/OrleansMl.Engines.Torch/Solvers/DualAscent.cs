using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Core.Numerics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// Stochastic dual coordinate ascent (SDCA) for the softmax loss on sparse rows. Texts are nearly orthogonal, so it needs about ten
/// passes where Newton's method needs a hundred. The dual requires a penalty on every weight, so the biases are drawn weakly toward
/// the classes' frequencies. The result depends only on the rows and the penalty.
/// </summary>
internal sealed class DualAscent
{
    private const int MaxPasses = 60;
    private const int Lanes = 8;

    /// <summary>The value of the constant column. Its square divides the penalty of the biases.</summary>
    private const float BiasValue = 2;

    /// <summary>Smaller changes of a weight would be subnormal numbers, which are slow.</summary>
    private const double MinChange = 1e-20;

    private readonly DesignRows _rows;
    private readonly SoftmaxLoss _loss;
    private readonly double _penalty;
    private readonly int _width;

    // A column's classes lie side by side in single precision, so that a row's weights stay in the cache between their two uses.
    private readonly float[] _weights;
    private readonly SparseEntry[][] _otherEntries;

    // The dual has one penalty. A column with its own is scaled instead, which has the same effect.
    private readonly float[] _scales;
    private readonly double[] _reaches;
    private readonly double[][] _duals;
    private readonly double[] _priors;
    private readonly float[] _padded;
    private readonly double[] _scores;
    private readonly double[] _next;
    private double _lossSum;
    private double _gap;

    public DualAscent(DesignRows rows, SoftmaxLoss loss, double penalty)
    {
        _rows = rows;
        _loss = loss;
        _penalty = penalty;
        _width = (loss.Outputs + Lanes - 1) / Lanes * Lanes;
        _weights = new float[(rows.Places.Count + 1) * _width];
        _padded = new float[_width];
        _scores = new double[loss.Outputs];
        _next = new double[loss.Outputs];
        _scales = Array.ConvertAll(rows.PenaltiesOf(penalty)[..^1], own =>
            (float)Math.Sqrt(penalty / own)
        );
        _otherEntries = ReadOtherEntries(rows);
        _reaches = [.. Enumerable.Range(0, rows.Rows).Select(row => SquaredLength(row) / penalty)];

        // Variables that equal the targets stand for weights of zero.
        _duals = [.. Enumerable.Range(0, rows.Rows).Select(row => loss.TargetOf(row).ToArray())];
        _priors =
        [
            .. Enumerable
                .Range(0, loss.Outputs)
                .Select(k => Math.Log((1 + _duals.Sum(target => target[k])) / rows.Rows)),
        ];
    }

    /// <summary>The mean objective during the last pass.</summary>
    public double Loss { get; private set; }

    /// <summary>Returns whether the rows are texts in memory, and the objective has a dual.</summary>
    public static bool Suits(DesignRows rows, double penalty) =>
        rows is { HasVocabulary: true, SparseColumns.IsEmpty: false, Spill: null } && penalty > 0;

    /// <summary>Returns the weights in the order of <see cref="LinearObjective"/>; null if the rows are too alike to converge soon.</summary>
    /// <param name="maxGap">The duality gap at which to stop, as a fraction of the objective.</param>
    /// <param name="heartbeat">Called before each pass over the rows; may throw to stop.</param>
    public double[]? TrySolve(double maxGap, Action heartbeat)
    {
        var random = new SplitMix64(0);
        int[] order = [.. Enumerable.Range(0, _rows.Rows)];
        for (var pass = 0; pass < MaxPasses; pass++)
        {
            heartbeat();
            _lossSum = 0;
            _gap = 0;
            foreach (var row in order.OrderBy(_ => random.NextDouble()))
                Update(row);

            var objective = _lossSum + (_penalty * SumOfSquares(_weights) / 2);
            Loss = objective / _rows.Rows;
            if (pass > 0 && _gap <= maxGap * objective)
                return ToOutputOrder();
        }
        return null;
    }

    /// <summary>Lists each row's dense numbers, categories and constant column, which the table does not hold as sparse rows.</summary>
    private SparseEntry[][] ReadOtherEntries(DesignRows rows)
    {
        var entries = new SparseEntry[rows.Rows][];
        for (var row = 0; row < rows.Rows; row++)
        {
            var i = row % DesignRows.ChunkRows;
            if (i == 0)
                rows.Load(row);

            entries[row] =
            [
                .. rows
                    .Values.Skip(i * rows.Numbers)
                    .Take(rows.Numbers)
                    .Select((value, place) => new SparseEntry(place, (float)value)),
                .. rows
                    .Marks.Skip(i * rows.MarksOfRow)
                    .Take(rows.MarksOfRow)
                    .Select(place => new SparseEntry(place, _scales[place])),
                new(rows.Places.Count, BiasValue),
            ];
        }
        return entries;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double SquaredLength(int row)
    {
        var sum = _otherEntries[row].Sum(entry => (double)entry.Value * entry.Value);
        foreach (var (values, _) in _rows.SparseColumns)
        {
            foreach (var (_, value) in values[row])
                sum += value * value;
        }
        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Update(int row)
    {
        var total = _loss.WeightOf(row);
        if (total == 0)
            return;

        Score(row);
        var dual = _duals[row];
        var target = _loss.TargetOf(row);
        var normalizer = Logits.LogSumExp(_scores.AsSpan());
        for (var k = 0; k < dual.Length; k++)
        {
            _lossSum += target[k] * (normalizer - _scores[k]);

            // A row's part of the gap is the KL divergence of its variables from its probabilities.
            if (dual[k] > MinChange)
                _gap += dual[k] * (Math.Log(dual[k] / total) + normalizer - _scores[k]);
        }

        SoftmaxDualStep.Solve(_scores, dual, total, _reaches[row], _next);
        for (var k = 0; k < dual.Length; k++)
        {
            var change = (dual[k] - _next[k]) / _penalty;
            _padded[k] = Math.Abs(change) < MinChange ? 0 : (float)change;
            dual[k] = _next[k];
        }

        Scatter(_otherEntries[row], 0);
        foreach (var (values, start) in _rows.SparseColumns)
            Scatter(values[row], start);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Score(int row)
    {
        Array.Clear(_padded);
        Gather(_otherEntries[row], 0);
        foreach (var (values, start) in _rows.SparseColumns)
            Gather(values[row], start);

        for (var k = 0; k < _scores.Length; k++)
            _scores[k] = _priors[k] + _padded[k];
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Gather(ReadOnlySpan<SparseEntry> entries, int start)
    {
        var sums = AsVectors(_padded);
        var weights = AsVectors(_weights)[(start * sums.Length)..];
        for (var k = 0; k < sums.Length; k++)
        {
            var sum = sums[k];
            foreach (var entry in entries)
                sum += weights[(entry.Place * sums.Length) + k] * entry.Value;
            sums[k] = sum;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Scatter(ReadOnlySpan<SparseEntry> entries, int start)
    {
        var changes = AsVectors(_padded);
        var weights = AsVectors(_weights)[(start * changes.Length)..];
        for (var k = 0; k < changes.Length; k++)
        {
            var change = changes[k];
            foreach (var entry in entries)
                weights[(entry.Place * changes.Length) + k] += change * entry.Value;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Span<Vector256<float>> AsVectors(Span<float> values) =>
        MemoryMarshal.Cast<float, Vector256<float>>(values);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static double SumOfSquares(float[] values)
    {
        var sum = 0.0;
        foreach (var value in values)
            sum += (double)value * value;
        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double[] ToOutputOrder()
    {
        var stride = _rows.Places.Count + 1;
        var weights = new double[stride * _priors.Length];
        for (var place = 0; place < stride; place++)
        {
            for (var k = 0; k < _priors.Length; k++)
            {
                var weight = _weights[(place * _width) + k];
                weights[(k * stride) + place] =
                    place < stride - 1
                        ? weight * _scales[place]
                        : _priors[k] + (BiasValue * weight);
            }
        }
        return weights;
    }
}
