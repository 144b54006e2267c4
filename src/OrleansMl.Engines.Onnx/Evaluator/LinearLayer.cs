using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>
/// A linear layer that reads only the active weight of a one-hot encoding. It rounds as ONNX Runtime does, with fused operations in
/// the order of the features, because terms can cancel: any other order would change a score near zero by more than the tolerance.
/// </summary>
internal sealed class LinearLayer : Layer
{
    /// <summary>ONNX Runtime adds its running sum to the result after this many features.</summary>
    private const uint FeaturesPerSum = 256;

    /// <summary>With more multiplications per row, ONNX Runtime's matrix product is faster on batches.</summary>
    private const int MaxProducts = 1 << 13;

    private readonly Term[] _terms;
    private readonly float[] _weights;
    private readonly float[] _bias;
    private readonly int _scores;
    private readonly bool _usesVectors;

    private LinearLayer(Term[] terms, double[] weights, double[] bias, bool usesVectors)
    {
        _terms = terms;
        _scores = bias.Length;
        _usesVectors = usesVectors && _scores > 1;

        // Both arrays are padded, so that the last vector can be read whole.
        _bias = [.. bias.Select(value => (float)value), .. new float[Vector<float>.Count]];
        _weights = new float[weights.Length + Vector<float>.Count];
        var features = weights.Length / _scores;
        for (var i = 0; i < weights.Length; i++)
            _weights[(i % features * _scores) + (i / features)] = (float)weights[i];
    }

    public override long Bytes =>
        ((long)sizeof(float) * _weights.Length) + (Unsafe.SizeOf<Term>() * _terms.Length);

    /// <summary>Adds a layer with weights of scores × features, and returns its scores.</summary>
    public static Column[] Add(
        ColumnList columns,
        Column[] features,
        double[] weights,
        double[] bias,
        bool usesVectors
    )
    {
        List<Term> terms = [];
        List<Column> inputs = [];
        foreach (var (position, feature) in features.Index())
        {
            if (
                feature
                is not {
                    Operation: Operation.EqualIntegers,
                    Operands: [var index, { Operation: Operation.Constant, Integer: var value }]
                }
            )
            {
                terms.Add(new Term(position, Categories: 0, FirstCategory: 0));
                inputs.Add(feature);
            }
            else if (
                terms is [.., var last]
                && inputs[^1] == index
                && value == last.FirstCategory + last.Categories
            )
            {
                terms[^1] = last with { Categories = last.Categories + 1 };
            }
            else
            {
                terms.Add(new Term(position, Categories: 1, value));
                inputs.Add(index);
            }
        }

        if ((long)terms.Count * bias.Length > MaxProducts)
            throw new NotSupportedException(
                $"linear models with more than {MaxProducts:N0} multiplications per row"
            );
        return columns.Scores(
            new LinearLayer([.. terms], weights, bias, usesVectors),
            [.. inputs],
            bias.Length
        );
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override bool Run(ReadOnlySpan<double> row, int[] inputs, Span<double> scores)
    {
        for (var score = 0; score < _scores; )
        {
            if (!_usesVectors)
            {
                scores[score] = SumOne(row, inputs, score);
                score++;
                continue;
            }

            var sums = SumVector(row, inputs, score);
            for (var lane = 0; lane < Vector<float>.Count && score < _scores; lane++)
                scores[score++] = sums[lane];
        }

        // What later operators make of infinities and NaN depends on the runtime's kernels.
        foreach (var score in scores[.._scores])
        {
            if (!double.IsFinite(score))
                return false;
        }
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private float SumOne(ReadOnlySpan<double> row, int[] inputs, int score)
    {
        var total = _bias[score];
        var sum = 0f;
        var part = 0u;
        for (var i = 0; i < _terms.Length; i++)
        {
            var value = _terms[i].Read(row[inputs[i]], out var feature);
            if ((uint)feature / FeaturesPerSum != part)
            {
                part = (uint)feature / FeaturesPerSum;
                total += sum;
                sum = 0;
            }
            sum = MathF.FusedMultiplyAdd(value, _weights[(feature * _scores) + score], sum);
        }
        return total + sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private Vector<float> SumVector(ReadOnlySpan<double> row, int[] inputs, int score)
    {
        var total = new Vector<float>(_bias, score);
        var sum = Vector<float>.Zero;
        var part = 0u;
        for (var i = 0; i < _terms.Length; i++)
        {
            var value = new Vector<float>(_terms[i].Read(row[inputs[i]], out var feature));
            if ((uint)feature / FeaturesPerSum != part)
            {
                part = (uint)feature / FeaturesPerSum;
                total += sum;
                sum = Vector<float>.Zero;
            }
            sum = Vector.FusedMultiplyAdd(
                value,
                new Vector<float>(_weights, (feature * _scores) + score),
                sum
            );
        }
        return total + sum;
    }

    /// <summary>A numeric feature, or the features that one-hot encode a range of categories.</summary>
    private readonly record struct Term(int Feature, int Categories, long FirstCategory)
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public float Read(double input, out int feature)
        {
            feature = Feature;
            if (Categories == 0)
                return (float)input;

            var category = BitConverter.DoubleToInt64Bits(input) - FirstCategory;
            if ((ulong)category >= (ulong)Categories)
                return 0;
            feature += (int)category;
            return 1;
        }
    }
}
