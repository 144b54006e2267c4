using System.Runtime.CompilerServices;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Layer normalization, which standardizes each row, or batch normalization, which standardizes each feature.</summary>
/// <param name="input">The features.</param>
/// <param name="weight">The scale of each feature.</param>
/// <param name="bias">The shift of each feature.</param>
/// <param name="running">The running statistics of batch normalization; null for layer normalization.</param>
/// <param name="standardized">Memory for the values before scale and shift, and for their gradients.</param>
/// <param name="output">The normalized features.</param>
internal sealed unsafe class CpuNormalization(
    Activations input,
    CpuParameter weight,
    CpuParameter bias,
    (FloatBuffer Mean, FloatBuffer Variance)? running,
    Activations standardized,
    Activations output
) : CpuLayer(output)
{
    private float[] _inverseDeviations = [];

    public override bool NeedsGradient =>
        input.NeedsGradient || weight.NeedsGradient || bias.NeedsGradient;

    /// <summary>Frozen batch normalization uses its running statistics and leaves them as they are.</summary>
    private bool IsFrozen => running is not null && !weight.NeedsGradient;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(Batch batch)
    {
        var source = ByGroup(input.Values(batch.Rows));
        var target = ByGroup(standardized.Values(batch.Rows));
        if (_inverseDeviations.Length < source.Rows)
            _inverseDeviations = new float[source.Rows];
        for (var group = 0; group < source.Rows; group++)
        {
            var (mean, variance) = Statistics(source, group);
            var inverse = (float)(1 / Math.Sqrt(variance + LayerCompiler.Epsilon));
            _inverseDeviations[group] = inverse;
            for (nint i = 0, at = 0; i < source.Columns; i++, at += source.ColumnStride)
                target[group][at] = (source[group][at] - (float)mean) * inverse;
        }

        var values = standardized.Values(batch.Rows);
        var results = Output.Values(batch.Rows);
        results.Fill(bias.Values);
        for (var row = 0; row < batch.Rows; row++)
            VectorMath.AddProduct(values[row], weight.Values, results[row], input.Size);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(Batch batch)
    {
        var values = standardized.Values(batch.Rows);
        var scaled = standardized.Gradients(batch.Rows);
        var gradients = Output.Gradients(batch.Rows);
        gradients.AddTo(bias.Gradient.Data, stride: 0);
        scaled.Fill(null);
        for (var row = 0; row < batch.Rows; row++)
        {
            VectorMath.AddProduct(gradients[row], values[row], weight.Gradient.Data, input.Size);
            VectorMath.AddProduct(gradients[row], weight.Values, scaled[row], input.Size);
        }

        if (input.NeedsGradient)
            AddInputGradients(
                ByGroup(values),
                ByGroup(scaled),
                ByGroup(input.Gradients(batch.Rows))
            );
    }

    /// <summary>Returns a view with one row for each group of values that is standardized together.</summary>
    private Matrix ByGroup(in Matrix features) => running is null ? features : features.Transposed;

    /// <summary>Returns a group's mean and variance, and updates the running statistics.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private (double Mean, double Variance) Statistics(in Matrix values, int group)
    {
        if (IsFrozen)
            return (running!.Value.Mean.Span[group], running.Value.Variance.Span[group]);

        // Sums of the distances from the first value keep their digits even if the mean is large.
        var count = values.Columns;
        var origin = (double)*values[group];
        var sum = 0.0;
        var squares = 0.0;
        for (nint i = 0, at = 0; i < count; i++, at += values.ColumnStride)
        {
            var distance = values[group][at] - origin;
            sum += distance;
            squares += distance * distance;
        }
        var mean = origin + (sum / count);
        var deviations = squares - (sum * sum / count);

        if (running is var (means, variances))
        {
            Update(ref means.Span[group], mean);
            Update(ref variances.Span[group], deviations / Math.Max(1, count - 1));
        }
        return (mean, deviations / count);

        static void Update(ref float average, double value) =>
            average = (float)(average + (LayerCompiler.Momentum * (value - average)));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddInputGradients(in Matrix values, in Matrix gradients, in Matrix target)
    {
        var count = values.Columns;
        var stride = values.ColumnStride;
        var measured = IsFrozen ? 0 : count;
        for (var group = 0; group < values.Rows; group++)
        {
            // The gradient also flows through the group's own mean and variance.
            var sum = 0.0;
            var products = 0.0;
            for (nint i = 0, at = 0; i < measured; i++, at += stride)
            {
                sum += gradients[group][at];
                products += gradients[group][at] * values[group][at];
            }

            var mean = (float)(sum / count);
            var slope = (float)(products / count);
            var inverse = _inverseDeviations[group];
            for (nint i = 0, at = 0; i < count; i++, at += stride)
                target[group][at] +=
                    (gradients[group][at] - mean - (values[group][at] * slope)) * inverse;
        }
    }
}
