using System.Runtime.CompilerServices;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// A linear model's objective: the summed row losses plus the penalty times ½‖w‖². Weights are stored output by output, in the column order of
/// <see cref="DesignRows"/>, with the unpenalized bias last.
/// </summary>
internal sealed class LinearObjective
{
    /// <summary>The rows that use an output's weights while those are in the CPU's first-level cache.</summary>
    private const int BlockRows = 8;

    /// <summary>About the mean square of the most frequent term. That of a standardized number is 1.</summary>
    private const double MaxTermSquare = 1.0 / 16;

    private readonly DesignRows _rows;
    private readonly RowLoss _loss;
    private readonly double[] _penalties;
    private readonly RowStore<double> _states;
    private readonly int _width;
    private readonly double[] _scores;
    private readonly double[] _squares;
    private readonly InterleavedWeights? _interleaved;
    private BlockPreconditioner? _blocks;

    public LinearObjective(DesignRows rows, RowLoss loss, double penalty)
    {
        _rows = rows;
        _loss = loss;
        _penalties = rows.PenaltiesOf(penalty);
        Stride = rows.Places.Count + 1;
        _states = new RowStore<double>(rows.Rows, loss.Outputs, rows.Spill);
        _width = Kernels.WholeVectors(loss.Outputs);
        _scores = new double[BlockRows * _width];
        if (loss.Outputs > 1)
            _interleaved = new InterleavedWeights(rows, loss.Outputs);
        _squares = Squares();
    }

    /// <summary>The number of weights per output, including the bias.</summary>
    public int Stride { get; }

    /// <summary>The total number of weights.</summary>
    public int Length => Stride * _loss.Outputs;

    public int Rows => _rows.Rows;

    /// <inheritdoc cref="DesignRows.HasVocabulary"/>
    public bool HasVocabulary => _rows.HasVocabulary;

    /// <summary>Whether one Newton step solves the objective.</summary>
    public bool IsQuadratic => _loss.IsQuadratic;

    /// <summary>Returns the objective at <paramref name="weights"/> and fills <paramref name="gradient"/>.</summary>
    public double Evaluate(double[] weights, double[] gradient)
    {
        var sum = 0.0;
        Array.Clear(gradient);
        Pass(
            weights,
            gradient,
            [MethodImpl(MethodImplOptions.AggressiveOptimization)]
            (row, scores) => sum += _loss.LossAndGradient(row, scores, _states[row])
        );
        return sum + (AddPenalty(weights, gradient) / 2);
    }

    /// <summary>Multiplies <paramref name="direction"/> by the Hessian at the last point passed to <see cref="Evaluate"/>.</summary>
    public void HessianVectorProduct(double[] direction, double[] result)
    {
        Array.Clear(result);
        Pass(
            direction,
            result,
            [MethodImpl(MethodImplOptions.AggressiveOptimization)]
            (row, change) => _loss.HessianVectorProduct(row, change, _states[row])
        );
        AddPenalty(direction, result);
    }

    /// <summary>The cost of <see cref="Blocks"/>, in passes over the rows.</summary>
    public int CostOfBlocks => BlockPreconditioner.CostInPasses(_rows, _loss.Outputs);

    /// <summary>Factors each output's block of the second derivatives, where <see cref="Evaluate"/> was last.</summary>
    public BlockPreconditioner Blocks(Action heartbeat)
    {
        _blocks ??= new BlockPreconditioner(_rows, _loss.Outputs);
        _blocks.Update(
            (row, sums) => _loss.AddCurvature(row, _states[row], sums),
            MeanCurvature(),
            _penalties,
            heartbeat
        );
        return _blocks;
    }

    /// <summary>Returns a diagonal preconditioner for the Hessian at the last point passed to <see cref="Evaluate"/>.</summary>
    public double[] Diagonal()
    {
        // Equal scales keep the steps centered and among the combinations of rows, which are far fewer than the terms.
        if (HasVocabulary && _loss.Outputs > 1)
        {
            var scales = Array.ConvertAll(_squares, sum => Math.Max(sum, MaxTermSquare * Rows));
            return [.. Enumerable.Repeat(scales, _loss.Outputs).SelectMany(output => output)];
        }

        var curvature = MeanCurvature();
        var diagonal = new double[Length];
        for (var k = 0; k < curvature.Length; k++)
        {
            var mean = Math.Max(curvature[k], 1e-6);
            for (var i = 0; i < Stride; i++)
                diagonal[(k * Stride) + i] = (_squares[i] * mean) + _penalties[i];
        }
        return diagonal;
    }

    /// <summary>
    /// Subtracts each column's mean over the classes. That mean changes no probability, and is zero at the solution. Preconditioners treat
    /// the classes separately, so they add such a mean, which then takes hundreds of passes to remove.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Center(double[] weights)
    {
        // The preconditioner of a vocabulary adds no mean.
        if (_loss.Outputs == 1 || HasVocabulary)
            return;

        for (var column = 0; column < Stride; column++)
        {
            var sum = 0.0;
            for (var i = column; i < weights.Length; i += Stride)
                sum += weights[i];

            var mean = sum / _loss.Outputs;
            for (var i = column; i < weights.Length; i += Stride)
                weights[i] -= mean;
        }
    }

    private double[] MeanCurvature()
    {
        var sums = new double[_loss.Outputs];
        for (var row = 0; row < Rows; row++)
            _loss.AddCurvature(row, _states[row], sums);
        return Array.ConvertAll(sums, sum => sum / Rows);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double AddPenalty(double[] weights, double[] gradient)
    {
        var sum = 0.0;
        for (var first = 0; first < weights.Length; first += Stride)
        {
            for (var i = first; i < first + Stride - 1; i++)
            {
                gradient[i] += _penalties[i - first] * weights[i];
                sum += _penalties[i - first] * weights[i] * weights[i];
            }
        }
        return sum;
    }

    /// <summary>Makes one pass over the rows: scores each with <paramref name="weights"/>, transforms the scores, and accumulates them times the row's features.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Pass(double[] weights, double[] gradient, ScoreStep step)
    {
        var isDense = _interleaved is { HasNumbers: true } || _rows.Sparse is null;
        var categories = _rows.MarksOfRow > 0 ? _interleaved : null;
        var sparseColumns = _rows.SparseColumns.IsEmpty ? null : _interleaved;
        var outputs = _loss.Outputs;
        _interleaved?.Begin(weights);
        for (var start = 0; start < Rows; start += DesignRows.ChunkRows)
        {
            var count = isDense ? _rows.LoadCached(start) : _rows.LoadMarks(start);
            for (var first = 0; first < count; first += BlockRows)
            {
                var end = Math.Min(count, first + BlockRows);
                Score(weights, start, first, end);
                for (var i = first; i < end; i++)
                {
                    var scores = _scores.AsSpan((i - first) * _width, _width);
                    categories?.AddTo(scores, MarksOf(i));
                    sparseColumns?.AddSparseTo(scores, start + i);

                    step(start + i, scores[..outputs]);

                    categories?.Accumulate(scores, MarksOf(i));
                    sparseColumns?.AccumulateSparse(scores, start + i);
                }
                Accumulate(gradient, start, first, end);
            }
        }
        _interleaved?.End(gradient);
    }

    /// <summary>Scores a block of the chunk that begins at row <paramref name="start"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Score(double[] weights, int start, int first, int end)
    {
        if (_interleaved is { HasNumbers: true })
        {
            _interleaved.ScoreNumbers(_rows.Values.AsSpan(first * _rows.Numbers), _scores);
            return;
        }

        for (var k = 0; k < _loss.Outputs; k++)
        {
            var own = weights.AsSpan(k * Stride, Stride);
            for (var i = first; i < end; i++)
            {
                var score =
                    own[^1] + (_rows.Sparse?.Dot(start + i, own) ?? Kernels.Dot(ValuesOf(i), own));
                if (_interleaved is null)
                {
                    foreach (var mark in MarksOf(i))
                        score += own[mark];
                    score += _rows.SparseDot(start + i, own);
                }
                _scores[((i - first) * _width) + k] = score;
            }
        }
    }

    /// <summary>Adds the block's features, times their transformed scores, to the gradient.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Accumulate(double[] gradient, int start, int first, int end)
    {
        if (_interleaved is { HasNumbers: true })
        {
            _interleaved.AccumulateNumbers(
                _rows.Values.AsSpan(first * _rows.Numbers),
                _scores.AsSpan(0, (end - first) * _width)
            );
            return;
        }

        for (var k = 0; k < _loss.Outputs; k++)
        {
            var own = gradient.AsSpan(k * Stride, Stride);
            for (var i = first; i < end; i++)
            {
                var score = _scores[((i - first) * _width) + k];
                own[^1] += score;
                if (_rows.Sparse is { } sparse)
                    sparse.Add(score, start + i, own);
                else
                    Kernels.Add(score, ValuesOf(i), own);
                if (_interleaved is not null)
                    continue;

                foreach (var mark in MarksOf(i))
                    own[mark] += score;
                _rows.SparseAdd(score, start + i, own);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<double> ValuesOf(int row) =>
        _rows.Values.AsSpan(row * _rows.Numbers, _rows.Numbers);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<int> MarksOf(int row) =>
        _rows.Marks.AsSpan(row * _rows.MarksOfRow, _rows.MarksOfRow);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double[] Squares()
    {
        var squares = new double[Stride];
        squares[^1] = Rows;
        for (var start = 0; start < Rows; start += DesignRows.ChunkRows)
        {
            var count = _rows.Load(start);
            for (var i = 0; i < count; i++)
            {
                for (var j = 0; j < _rows.Numbers; j++)
                {
                    var value = _rows.Values[(i * _rows.Numbers) + j];
                    squares[j] += value * value;
                }
                foreach (var mark in MarksOf(i))
                    squares[mark]++;
                foreach (var (values, first) in _rows.SparseColumns)
                {
                    foreach (var (place, value) in values[start + i])
                        squares[first + place] += value * value;
                }
            }
        }
        return squares;
    }

    private delegate void ScoreStep(int row, Span<double> scores);
}
