using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Screening;

/// <summary>
/// Explains the given labels as true labels of which a fraction was replaced by a random other class. The true class's log-probabilities are a
/// weighted sum of those of several models. The weights and the fraction are fitted by maximum likelihood, which calibrates the scores.
/// </summary>
public sealed class LabelNoiseModel
{
    private const int Iterations = 200;
    private const int MaxFittedValues = 200_000;
    private const float MinProbability = 1e-4f;
    private const double MaxNoise = 0.4;

    /// <summary>
    /// A prior of this many wrong labels among <see cref="PriorRows"/> rows. In a small dataset, "no noise and uncertain models" explains the labels
    /// about as well as "some noise and certain models", and would flag nothing.
    /// </summary>
    private const double PriorWrong = 8;

    private const double PriorRows = 100;

    private readonly IReadOnlyList<float[]> _logs;
    private readonly float[] _logPrior;
    private readonly int[] _labels;
    private readonly int _classes;

    /// <summary>One per model, then one for the class frequencies.</summary>
    private readonly double[] _weights;

    private double _noise = PriorWrong / PriorRows;

    private LabelNoiseModel(
        IReadOnlyList<float[]> predictions,
        int[] labels,
        int classes,
        int[] rows
    )
    {
        _logs =
        [
            .. predictions.Select(values =>
                Array.ConvertAll(values, value =>
                    MathF.Log(value > MinProbability ? value : MinProbability)
                )
            ),
        ];
        _labels = labels;
        _classes = classes;
        _weights = [.. predictions.Select(_ => 1.0 / predictions.Count), 0];

        var counts = new int[classes];
        foreach (var row in rows)
            counts[labels[row]]++;
        _logPrior = Array.ConvertAll(counts, count =>
            MathF.Log((count + 0.5f) / (rows.Length + (0.5f * classes)))
        );
    }

    /// <summary>The estimated fraction of wrong labels.</summary>
    public double NoiseRate { get; private set; }

    /// <summary>The fraction of the labels' entropy that the predictions explain; about 0 if the inputs say nothing about the labels.</summary>
    public double Skill { get; private set; }

    /// <summary>Fits the model.</summary>
    /// <param name="predictions">Each model's out-of-fold probabilities, rows × classes.</param>
    /// <param name="labels">Each row's given class.</param>
    /// <param name="classes">The number of classes, 2 or more.</param>
    /// <param name="rows">The rows to fit it to, in random order; a large number is cut off.</param>
    public static LabelNoiseModel Fit(
        IReadOnlyList<float[]> predictions,
        int[] labels,
        int classes,
        int[] rows
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        var model = new LabelNoiseModel(predictions, labels, classes, rows);
        model.Optimize([.. rows.Take(Math.Max(2_000, MaxFittedValues / classes))]);
        return model;
    }

    /// <summary>Returns the probability that a row's label is wrong, the class that the inputs suggest, and the best class other than the given one.</summary>
    public (double Score, int Predicted, int Alternative) ScoreRow(int row)
    {
        Span<float> probabilities = stackalloc float[_classes];
        Predict(row, probabilities);
        var predicted = TensorPrimitives.IndexOfMax(probabilities);
        var given = probabilities[_labels[row]];
        probabilities[_labels[row]] = -1;
        return (
            Flipped(given) / Likelihood(given),
            predicted,
            TensorPrimitives.IndexOfMax(probabilities)
        );
    }

    /// <summary>Updates the noise rate by expectation-maximization, and the weights by gradient ascent with adaptive steps.</summary>
    private void Optimize(int[] rows)
    {
        var probabilities = new float[_classes];
        var steps = Array.ConvertAll(_weights, _ => 0.05);
        var previous = new double[_weights.Length];
        for (var iteration = 0; iteration < Iterations; iteration++)
        {
            var gradient = new double[_weights.Length];
            var wrong = 0.0;
            var loss = 0.0;
            var entropy = 0.0;
            foreach (var row in rows)
            {
                Predict(row, probabilities);
                var label = _labels[row];
                var likelihood = Likelihood(probabilities[label]);
                wrong += Flipped(probabilities[label]) / likelihood;
                loss -= Math.Log(likelihood);
                entropy -= _logPrior[label];
                for (var i = 0; i < gradient.Length; i++)
                    gradient[i] +=
                        probabilities[label]
                        / likelihood
                        * (Logs(i, row)[label] - TensorPrimitives.Dot(probabilities, Logs(i, row)));
            }

            NoiseRate = wrong / rows.Length;
            _noise = Math.Min((wrong + PriorWrong) / (rows.Length + PriorRows), MaxNoise);
            Skill = 1 - (loss / entropy);
            for (var i = 0; i < gradient.Length; i++)
            {
                steps[i] = Math.Clamp(
                    steps[i] * (gradient[i] * previous[i] < 0 ? 0.5 : 1.2),
                    1e-3,
                    0.05
                );
                _weights[i] = Math.Clamp(
                    _weights[i] + (Math.Sign(gradient[i]) * steps[i]),
                    i < _logs.Count ? 0 : -3,
                    3
                );
            }
            previous = gradient;
        }
    }

    private void Predict(int row, Span<float> probabilities)
    {
        probabilities.Clear();
        for (var i = 0; i < _weights.Length; i++)
            TensorPrimitives.MultiplyAdd(
                Logs(i, row),
                (float)_weights[i],
                probabilities,
                probabilities
            );

        Logits.VectorizedSoftmax(probabilities, probabilities);
    }

    private ReadOnlySpan<float> Logs(int source, int row) =>
        source < _logs.Count ? _logs[source].AsSpan(row * _classes, _classes) : _logPrior;

    private double Flipped(double given) => _noise * (1 - given) / (_classes - 1);

    private double Likelihood(double given) => ((1 - _noise) * given) + Flipped(given);
}
