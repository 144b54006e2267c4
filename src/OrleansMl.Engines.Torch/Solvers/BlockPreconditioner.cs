using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// The Cholesky factors of each output's own block of the Hessian. With correlated columns, conjugate gradients need hundreds of
/// passes over the rows with the diagonal alone, and a few with these blocks.
/// </summary>
internal sealed class BlockPreconditioner
{
    private const long MaxBytes = 32L << 20;

    /// <summary>Raises the diagonal by this fraction, so that linearly dependent columns can be factored.</summary>
    private const double Jitter = 1e-8;

    /// <summary>Rows with less than this fraction of an output's mean curvature are skipped. With many classes, most are.</summary>
    private const double NegligibleCurvature = 0.01;

    private readonly DesignRows _rows;
    private readonly int _size;
    private readonly int _stride;
    private readonly double[][] _blocks;

    /// <summary>Allocates a lower triangle for each output.</summary>
    public BlockPreconditioner(DesignRows rows, int outputs)
    {
        _rows = rows;
        _size = rows.Places.Count + 1;
        _stride = Kernels.WholeVectors(_size);
        _blocks = [.. Enumerable.Range(0, outputs).Select(_ => new double[_size * _stride])];
    }

    /// <summary>Estimates the cost of <see cref="Update"/> in passes over the rows; <see cref="int.MaxValue"/> if the blocks are too large.</summary>
    public static int CostInPasses(DesignRows rows, int outputs)
    {
        var numbers = rows.Numbers;
        var marks = rows.MarksOfRow + 1.0;
        var size = rows.Places.Count + 1.0;
        if (rows.HasVocabulary || outputs * size * size * sizeof(double) > MaxBytes)
            return int.MaxValue;

        var vectors = (double)numbers / Kernels.Lanes;
        var sums = (((numbers / 2.0) + marks) * (vectors + 2)) + (marks * marks / 2);
        var factors = size * size * ((size / 6 / Kernels.Lanes) + 4) / rows.Rows;
        return (int)((sums + factors) / ((2 * (vectors + marks)) + 20));
    }

    /// <summary>Computes and factors the blocks.</summary>
    /// <param name="addCurvature">Adds a row's second derivative by each score.</param>
    /// <param name="meanCurvature">Their means over the rows.</param>
    /// <param name="penalties">The L2 penalty of each column.</param>
    /// <param name="heartbeat">Called often; may throw to stop.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Update(
        Action<int, double[]> addCurvature,
        double[] meanCurvature,
        double[] penalties,
        Action heartbeat
    )
    {
        foreach (var block in _blocks)
            Array.Clear(block);

        var curvature = new double[_blocks.Length];
        for (var start = 0; start < _rows.Rows; start += DesignRows.ChunkRows)
        {
            heartbeat();
            var count = _rows.Load(start);
            for (var i = 0; i < count; i++)
            {
                Array.Clear(curvature);
                addCurvature(start + i, curvature);
                for (var k = 0; k < curvature.Length; k++)
                {
                    if (curvature[k] > NegligibleCurvature * meanCurvature[k])
                        AddRow(_blocks[k], i, curvature[k]);
                }
            }
        }

        foreach (var block in _blocks)
        {
            heartbeat();
            Factor(block, penalties);
        }
    }

    /// <summary>Multiplies a vector of all weights by the inverse blocks, in place.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Apply(double[] vector)
    {
        for (var k = 0; k < _blocks.Length; k++)
        {
            var block = _blocks[k];
            var x = vector.AsSpan(k * _size, _size);
            for (var i = 0; i < _size; i++)
                x[i] = (x[i] - Dot(block.AsSpan(i * _stride, i), x)) / block[(i * _stride) + i];

            for (var i = _size - 1; i >= 0; i--)
            {
                var row = block.AsSpan(i * _stride, i + 1);
                x[i] /= row[i];
                var value = x[i];
                var whole = i - (i % Kernels.Lanes);
                Kernels.Add(-value, row[..whole], x);
                for (var j = whole; j < i; j++)
                    x[j] -= value * row[j];
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Dot(ReadOnlySpan<double> x, ReadOnlySpan<double> y)
    {
        var whole = x.Length - (x.Length % Kernels.Lanes);
        var sum = Kernels.Dot(x[..whole], y);
        for (var i = whole; i < x.Length; i++)
            sum += x[i] * y[i];
        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddRow(double[] block, int row, double curvature)
    {
        var values = _rows.Values.AsSpan(row * _rows.Numbers, _rows.Numbers);
        var marks = _rows.Marks.AsSpan(row * _rows.MarksOfRow, _rows.MarksOfRow);
        for (var i = 0; i < values.Length; i++)
        {
            if (values[i] != 0)
                Kernels.Add(
                    curvature * values[i],
                    values[..Kernels.WholeVectors(i + 1)],
                    block.AsSpan(i * _stride)
                );
        }

        // The bias is one more column of ones, after the categories.
        for (var i = 0; i <= marks.Length; i++)
        {
            var place = i < marks.Length ? marks[i] : _size - 1;
            var sums = block.AsSpan(place * _stride, _stride);
            Kernels.Add(curvature, values, sums);
            foreach (var earlier in marks[..i])
                sums[earlier] += curvature;
            sums[place] += curvature;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Factor(double[] block, double[] penalties)
    {
        for (var i = 0; i < _size; i++)
        {
            var row = block.AsSpan(i * _stride, i + 1);
            for (var j = 0; j < i; j++)
            {
                var other = block.AsSpan(j * _stride, j + 1);
                row[j] = (row[j] - Dot(other[..j], row)) / other[j];
            }

            var diagonal = row[i] + penalties[i];
            var pivot = Math.Max(diagonal - Dot(row[..i], row), 0) + (Jitter * diagonal);
            row[i] = pivot > 0 ? Math.Sqrt(pivot) : 1;
        }
    }
}
