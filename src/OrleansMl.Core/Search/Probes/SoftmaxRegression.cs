using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search.Probes;

/// <summary>Multinomial logistic regression with an L2 penalty on dense values and words, fitted by stochastic gradient descent.</summary>
internal sealed class SoftmaxRegression
{
    private const int MinSteps = 6_000;
    private const int MinEpochs = 4;

    // The prior's precision. Its weight against the data falls as labels arrive.
    private const float Penalty = 0.15f;

    // The bias has no penalty, so full steps would make it noisy.
    private const float BiasRate = 0.2f;

    private readonly RowFeatures _features;
    private readonly float[][] _weights;
    private readonly float[] _biases;
    private readonly float[] _mean;
    private readonly float[] _centered;

    // The weights are stored divided by this factor, so that shrinking all of them takes one multiplication.
    private float _scale = 1;

    public SoftmaxRegression(
        RowFeatures features,
        IReadOnlyList<LabeledRow> labeled,
        int classes,
        ulong seed
    )
    {
        _features = features;
        _biases = new float[classes];
        _weights = [.. _biases.Select(_ => new float[features.Width + features.Vocabulary])];
        _mean = new float[features.Width];
        _centered = new float[features.Width];
        foreach (var example in labeled)
            TensorPrimitives.MultiplyAdd(
                features.Dense(example.Row),
                1f / labeled.Count,
                _mean,
                _mean
            );

        var squaredLength = labeled.Average(example =>
        {
            TensorPrimitives.Subtract(features.Dense(example.Row), _mean, _centered);
            return TensorPrimitives.SumOfSquares<float>(_centered);
        });
        var firstRate = 1 / (1 + squaredLength);

        var random = new SplitMix64(seed);
        var steps = Math.Max(MinSteps, MinEpochs * labeled.Count);
        var errors = new float[classes];
        for (var step = 0; step < steps; step++)
        {
            var rate = firstRate * (steps - step) / steps;
            Descend(labeled[(int)random.NextBelow(labeled.Count)], rate, errors);
            Shrink(1 - (rate * Penalty / labeled.Count));
        }
    }

    /// <summary>Adds each class's probability, times a weight. Not thread-safe.</summary>
    public void AddProbabilities(int row, float weight, Span<float> probabilities)
    {
        Span<float> own = stackalloc float[_biases.Length];
        Predict(row, own);
        TensorPrimitives.MultiplyAdd(own, weight, probabilities, probabilities);
    }

    private void Predict(int row, Span<float> probabilities)
    {
        TensorPrimitives.Subtract(_features.Dense(row), _mean, _centered);
        var (words, values) = _features.Words(row);
        for (var label = 0; label < _biases.Length; label++)
        {
            var weights = _weights[label];
            var sum = TensorPrimitives.Dot(weights.AsSpan(0, _centered.Length), _centered);
            for (var i = 0; i < words.Length; i++)
                sum += weights[_centered.Length + words[i]] * values[i];
            probabilities[label] = (sum * _scale) + _biases[label];
        }

        Logits.VectorizedSoftmax(probabilities, probabilities);
    }

    private void Descend(LabeledRow example, float rate, float[] errors)
    {
        Predict(example.Row, errors);
        errors[example.Class] -= 1;

        var (words, values) = _features.Words(example.Row);
        for (var label = 0; label < errors.Length; label++)
        {
            var step = -rate * errors[label] / _scale;
            var dense = _weights[label].AsSpan(0, _centered.Length);
            TensorPrimitives.MultiplyAdd(_centered, step, dense, dense);
            for (var i = 0; i < words.Length; i++)
                _weights[label][dense.Length + words[i]] += step * values[i];
            _biases[label] -= BiasRate * rate * errors[label];
        }
    }

    private void Shrink(float factor)
    {
        _scale *= factor;
        if (_scale > 1e-6f)
            return;

        foreach (var weights in _weights)
            TensorPrimitives.Multiply(weights, _scale, weights);
        _scale = 1;
    }
}
