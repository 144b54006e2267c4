using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Looks up a category's vector. Linear models that are trained by gradient descent encode their categories this way.</summary>
internal sealed class EmbeddingLayer(double[] vectors, int width) : Layer
{
    public override long Bytes => sizeof(double) * vectors.LongLength;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override bool Run(ReadOnlySpan<double> row, int[] inputs, Span<double> scores)
    {
        var category = (int)BitConverter.DoubleToInt64Bits(row[inputs[0]]);
        vectors.AsSpan(category * width, width).CopyTo(scores);
        return true;
    }
}
