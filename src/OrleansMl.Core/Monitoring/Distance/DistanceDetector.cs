using System.Numerics.Tensors;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>
/// Finds rows that are far from the reference data, by their mean Mahalanobis distance to the nearest reference rows. The metric exposes
/// broken correlations, and the neighbors expose gaps between clusters. Immutable.
/// </summary>
/// <remarks>
/// This is k-nearest-neighbor outlier detection with k = 5, in coordinates that <see cref="Whitening"/> has decorrelated. The threshold is set
/// by split conformal prediction: it is an order statistic of the distances of held-out rows, so a normal row exceeds it with at most the
/// requested probability, whatever the distribution, if it is exchangeable with them. A flagged row names the input that contributes most to
/// the squared distance from its nearest neighbor.
/// </remarks>
public sealed class DistanceDetector
{
    /// <summary>The fewest reference rows, and the fewest held-out rows, that a detector is fitted on.</summary>
    public const int MinimumRows = 20;

    private const int Neighbors = 5;
    private const int MaxCoordinates = 256;

    // Where most held-out rows have exact copies in the reference, rounding must not count as distance.
    private const double SmallestThreshold = 0.01;

    private readonly List<InputCoordinates> _inputs = [];
    private readonly List<string> _problems = [];
    private readonly float[][] _reference = [];
    private readonly Whitening? _whitening;
    private readonly double _threshold;

    /// <summary>Creates a detector that scores nothing.</summary>
    /// <param name="reason">Why, as the end of a sentence.</param>
    public DistanceDetector(string reason) =>
        _problems.Add($"{DistancePlan.Unavailable}: {reason}");

    /// <summary>Fits a detector.</summary>
    /// <param name="plan">Its inputs and false positive rate.</param>
    /// <param name="reference">Batches of rows to compare with, each with one tensor per input of the plan.</param>
    /// <param name="heldOut">Batches of other normal rows, which calibrate the threshold.</param>
    public DistanceDetector(
        DistancePlan plan,
        IReadOnlyList<IReadOnlyList<InferenceTensor>> reference,
        IReadOnlyList<IReadOnlyList<InferenceTensor>> heldOut
    )
    {
        ArgumentNullException.ThrowIfNull(plan);
        var rows = reference.Sum(RowsOf);
        var heldOutRows = heldOut.Sum(RowsOf);
        if (rows < MinimumRows || heldOutRows < MinimumRows)
        {
            _problems.Add(
                $"{DistancePlan.Unavailable}: expected at least {MinimumRows} reference rows and {MinimumRows} held-out rows in {plan.Dataset.Id}, got {rows} and {heldOutRows}."
            );
            return;
        }

        FitInputs(plan, reference);
        if (_inputs.Count == 0)
        {
            _problems.Add(
                $"{DistancePlan.Unavailable}: none of the model's inputs can be used to measure the distance between rows."
            );
            return;
        }

        _reference = [.. reference.SelectMany(batch => Points(batch) ?? [])];
        _whitening = new Whitening(
            _reference,
            [.. _inputs.SelectMany(input => Enumerable.Repeat(input.Ridge, input.Width))]
        );
        Array.ForEach(_reference, _whitening.Apply);
        _threshold = Calibrate([.. heldOut.SelectMany(batch => Points(batch) ?? [])], plan);
    }

    /// <summary>What the detector cannot do, for the monitoring report.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Returns the distant rows of a request; null if the request cannot be scored.</summary>
    public IReadOnlyList<DistantRow>? Find(IReadOnlyList<InferenceTensor> tensors)
    {
        if (_whitening is null || Points(tensors) is not { } points)
            return null;

        List<DistantRow> found = [];
        foreach (var (row, point) in points.Index())
        {
            _whitening.Apply(point);
            var (distance, nearest) = Measure(point, enough: _threshold);
            if (distance > _threshold)
                found.Add(
                    new DistantRow(
                        row,
                        distance / _threshold,
                        DescribeTopContributors(point, nearest)
                    )
                );
        }
        return found;
    }

    private static int RowsOf(IReadOnlyList<InferenceTensor> batch) =>
        batch.Count == 0 ? 0 : TensorElement.Rows(batch[0]);

    private void FitInputs(DistancePlan plan, IReadOnlyList<IReadOnlyList<InferenceTensor>> rows)
    {
        List<string> unique = [];
        List<string> beyondLimit = [];
        foreach (var (i, input) in plan.Inputs.Index())
        {
            var name = input.Signature.Name;
            List<InferenceTensor> tensors = [.. rows.Select(batch => batch[i])];
            InputCoordinates coordinates = input.IsCategory
                ? new CategoryCoordinates(name, tensors)
                : new NumberCoordinates(name, tensors);

            if (coordinates.Width == 0)
                unique.Add(name);
            else if (_inputs.Sum(other => other.Width) + coordinates.Width > MaxCoordinates)
                beyondLimit.Add(name);
            else
                _inputs.Add(coordinates);
        }

        if (unique.Count > 0)
            _problems.Add(
                $"Out-of-distribution detection ignores inputs whose values rarely repeat, such as free text and IDs: {ImportedColumns.Quote(unique)}."
            );
        if (beyondLimit.Count > 0)
            _problems.Add(
                $"Out-of-distribution detection supports at most {MaxCoordinates} input dimensions, so it ignores these inputs: {ImportedColumns.Quote(beyondLimit)}."
            );
    }

    /// <summary>Returns the conformal quantile: a new normal row exceeds it with at most the requested probability.</summary>
    private double Calibrate(float[][] heldOut, DistancePlan plan)
    {
        Array.ForEach(heldOut, _whitening!.Apply);
        var distances = heldOut
            .Select(point => Measure(point, enough: 0).Distance)
            .Order()
            .ToList();

        var beyond = (int)((distances.Count + 1) * plan.FalsePositiveRate);
        if (beyond == 0)
            _problems.Add(
                $"The out-of-distribution threshold was calibrated on only {distances.Count} held-out rows. Expect about {100.0 / (distances.Count + 1):0.#}% of normal rows to be flagged instead of {100 * plan.FalsePositiveRate:0.#}%."
            );
        return Math.Max(SmallestThreshold, distances[^Math.Max(1, beyond)]);
    }

    private float[][]? Points(IReadOnlyList<InferenceTensor> tensors)
    {
        var given = _inputs.ConvertAll(input => tensors.FirstOrDefault(t => t.Name == input.Name));
        var rows = given[0] is { } first ? TensorElement.Rows(first) : 0;
        if (given.Where((tensor, i) => tensor is null || !_inputs[i].Accepts(tensor, rows)).Any())
            return null;

        var width = _inputs.Sum(input => input.Width);
        float[][] points = [.. Enumerable.Range(0, rows).Select(_ => new float[width])];
        var offset = 0;
        foreach (var (input, tensor) in _inputs.Zip(given))
        {
            input.Write(tensor!, points, offset);
            offset += input.Width;
        }
        return points;
    }

    /// <summary>Returns the mean distance to the nearest rows. The search ends once it is at most <paramref name="enough"/>, which is early for most normal rows.</summary>
    private (double Distance, float[] Nearest) Measure(float[] point, double enough)
    {
        Span<float> smallest = stackalloc float[Neighbors];
        smallest.Fill(float.PositiveInfinity);
        var nearest = _reference[0];
        foreach (var other in _reference)
        {
            var distance = TensorPrimitives.Distance(point, other);
            if (distance >= smallest[^1])
                continue;
            if (distance < smallest[0])
                nearest = other;
            smallest[^1] = distance;
            smallest.Sort();
            if (TensorPrimitives.Sum(smallest) / Neighbors <= enough)
                break;
        }
        return (TensorPrimitives.Sum(smallest) / Neighbors, nearest);
    }

    private string DescribeTopContributors(float[] point, float[] nearest)
    {
        var terms = _whitening!.Contributions(point, nearest);
        var name = _inputs[0].Name;
        var largest = double.NegativeInfinity;
        var offset = 0;
        foreach (var input in _inputs)
        {
            var term = TensorPrimitives.Sum<double>(terms.AsSpan(offset, input.Width));
            if (term > largest)
            {
                name = input.Name;
                largest = term;
            }
            offset += input.Width;
        }
        return name;
    }
}
