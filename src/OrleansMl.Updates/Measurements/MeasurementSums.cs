using OrleansMl.Contracts.Federated;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Updates.Measurements;

/// <summary>Adds up one device's measurement.</summary>
public sealed class MeasurementSums
{
    private const double MaxLogit = 16;

    private readonly DeviceMeasurement _measurement;
    private readonly double[] _sums;

    /// <summary>Starts the sums of a device that has this many examples.</summary>
    public MeasurementSums(DeviceMeasurement measurement, int examples)
    {
        _measurement = measurement;
        _sums = new double[measurement.Length];
        var count = Math.Min(examples, measurement.MaxExamples);
        Chosen = [.. Enumerable.Range(0, count).Select(i => (int)((long)i * examples / count))];

        _sums[Examples] = count;
        _sums[Capped] = examples > count ? 1 : 0;
        _sums[ExamplesSquared] = ProductScale(measurement.MaxExamples) * count * count;
    }

    /// <summary>The indices of the examples to add, which are evenly spaced if the device has too many.</summary>
    public IReadOnlyList<int> Chosen { get; }

    /// <summary>Adds an example to a statistics round.</summary>
    /// <param name="values">For each column: null if the value is missing, else a number's <see cref="double"/> or a category's <see cref="string"/>.</param>
    public void AddValues(IReadOnlyList<object?> values)
    {
        var at = Header;
        foreach (var (column, value) in _measurement.Columns!.Zip(values))
        {
            if (value is null)
                _sums[at + Missing]++;
            else if (
                value is double number
                && column is { Min: { } min, Max: { } max, Bins: { } bins }
            )
            {
                AddMoments(at + Moments, number, min, max);
                _sums[at + Histogram + BinOf((number - min) / (max - min), bins)]++;
            }
            else
                _sums[at + IndexOf(column.Values, value as string)]++;
            at += LengthOf(column);
        }
    }

    /// <summary>Adds an example to an evaluation round.</summary>
    /// <param name="target">The index of the example's class, or its number.</param>
    /// <param name="outputs">The output of the job's model, and then that of the compared model.</param>
    public void AddOutputs(double target, IReadOnlyList<double[]> outputs)
    {
        var scoring = _measurement.Scoring!;
        var scores = new double[outputs.Count];
        for (var model = 0; model < outputs.Count; model++)
        {
            var at = Header + (model * LengthOf(scoring));
            var (score, loss) =
                scoring.Classes.Count > 0
                    ? AddClass(at + Outcomes, scoring, (int)target, outputs[model])
                    : AddNumber(at + Outcomes, scoring, target, outputs[model][0]);
            scores[model] = score;
            _sums[at + Score] += score;
            _sums[at + Loss] += loss;
            _sums[at + LossSquares] += loss * loss;
        }

        if (scores is [var first, var second])
            _sums[^1] += (first - second) * (first - second);
    }

    /// <summary>Returns the values to send.</summary>
    public float[] ToValues()
    {
        if (_measurement.Scoring is { } scoring)
        {
            var scale = ProductScale(_measurement.MaxExamples);
            for (var model = 0; model < (scoring.Compared is null ? 1 : 2); model++)
            {
                var at = Header + (model * LengthOf(scoring));
                _sums[at + ScoreSquared] = scale * _sums[at + Score] * _sums[at + Score];
                _sums[at + ScoreByExamples] = scale * _sums[at + Score] * Chosen.Count;
            }
        }

        for (var i = 0; i < _measurement.Indicators; i++)
            _sums[^(_measurement.Indicators - i)] = _sums[i] == 0 ? 0 : 1;
        return Array.ConvertAll(_sums, sum => (float)sum);
    }

    private static int BinOf(double fraction, int bins) =>
        (int)Math.Clamp(Math.Floor(fraction * bins), 0, bins - 1);

    private static int IndexOf(IReadOnlyList<string> values, string? value)
    {
        for (var i = 0; i < values.Count; i++)
        {
            if (values[i] == value)
                return MeasurementLayout.Values + i;
        }
        return Other;
    }

    private (double Score, double Loss) AddClass(
        int at,
        DeviceScoring scoring,
        int actual,
        double[] output
    )
    {
        double[] probabilities = output is [var second] ? [1 - second, second] : output;
        var classes = scoring.Classes.Count;
        var predicted =
            classes == 2
                ? (probabilities[1] > scoring.Threshold ? 1 : 0)
                : Array.IndexOf(probabilities, probabilities.Max());
        _sums[at + (actual * classes) + predicted]++;

        if (classes == 2)
        {
            // The square root makes the bins narrow where a barely trained model's scores are close together.
            var logit = Math.Log(probabilities[1]) - Math.Log(probabilities[0]);
            var position = Math.CopySign(Math.Sqrt(Math.Min(1, Math.Abs(logit) / MaxLogit)), logit);
            _sums[at + 4 + (actual * scoring.Bins) + BinOf((1 + position) / 2, scoring.Bins)]++;
        }
        return (
            predicted == actual ? 1 : 0,
            Math.Clamp(-Math.Log(probabilities[actual]) / scoring.Max, 0, 1)
        );
    }

    private (double Score, double Loss) AddNumber(
        int at,
        DeviceScoring scoring,
        double actual,
        double predicted
    )
    {
        var error = Math.Abs(predicted - actual) / (scoring.Max - scoring.Min);
        AddMoments(at, actual, scoring.Min, scoring.Max, isOutside: error > 1);
        error = Math.Min(1, error);
        return (error, error * error);
    }

    private void AddMoments(int at, double value, double min, double max, bool isOutside = false)
    {
        var scaled = Math.Clamp((2 * (value - min) / (max - min)) - 1, -1, 1);
        _sums[at] += isOutside || value < min || value > max ? 1 : 0;
        _sums[at + 1] += scaled;
        _sums[at + 2] += scaled * scaled;
    }
}
