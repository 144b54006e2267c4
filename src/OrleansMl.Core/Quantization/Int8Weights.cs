using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Quantization;

/// <summary>Symmetrically quantized weights: each is about its integer times the scale of its channel.</summary>
/// <param name="Values">Signed bytes, row-major.</param>
/// <param name="Scales">One per channel.</param>
internal sealed record Int8Weights(byte[] Values, float[] Scales)
{
    /// <summary>Quantizes a tensor; returns null if a weight is not finite.</summary>
    /// <param name="weights">Row-major.</param>
    /// <param name="shape">The tensor's dimensions.</param>
    /// <param name="axis">The dimension of the channels.</param>
    /// <param name="limit">The integer of a channel's largest magnitude.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static Int8Weights? Of(float[] weights, long[] shape, int axis, int limit)
    {
        var stride = (int)shape.Skip(axis + 1).Aggregate(1L, (product, size) => product * size);
        var scales = new float[shape[axis]];
        for (var i = 0; i < weights.Length; i++)
        {
            ref var scale = ref scales[i / stride % scales.Length];
            scale = MathF.Max(scale, MathF.Abs(weights[i]) / limit);
        }
        if (!Array.TrueForAll(scales, float.IsFinite))
            return null;

        var values = new byte[weights.Length];
        for (var i = 0; i < weights.Length; i++)
        {
            if (scales[i / stride % scales.Length] is var scale && float.IsNormal(scale))
                values[i] = (byte)(sbyte)MathF.Round(weights[i] / scale);
        }
        return new Int8Weights(values, scales);
    }

    /// <summary>Returns the inputs of a matrix whose rounding errors are more than half as large as their weights.</summary>
    /// <param name="weights">The original matrix.</param>
    /// <param name="axis">The dimension of its channels, which are the outputs.</param>
    public List<int> FindLostInputs(float[] weights, int axis)
    {
        var inputs = weights.Length / Scales.Length;
        var squares = new double[inputs];
        var errors = new double[inputs];
        for (var i = 0; i < weights.Length; i++)
        {
            var (input, channel) =
                axis == 0 ? (i % inputs, i / inputs) : (i / Scales.Length, i % Scales.Length);
            var error = weights[i] - ((sbyte)Values[i] * (double)Scales[channel]);
            squares[input] += (double)weights[i] * weights[i];
            errors[input] += error * error;
        }
        return [.. Enumerable.Range(0, inputs).Where(input => errors[input] > squares[input] / 4)];
    }
}
