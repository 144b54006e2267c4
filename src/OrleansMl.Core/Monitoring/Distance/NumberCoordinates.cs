using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>
/// Standardized coordinates for a number, a vector or an image. A long row is first reduced by a count sketch: each element is added to
/// one coordinate with a random sign, which approximately preserves distances.
/// </summary>
internal sealed class NumberCoordinates : InputCoordinates
{
    private const int MaxCoordinates = 64;

    // Keeps squared distances finite in single precision.
    private const double MaxScore = 1e6;

    private readonly (int Place, int Sign)[] _sketch;
    private readonly double[] _means;
    private readonly double[] _deviations;
    private readonly bool _marksMissing;

    public NumberCoordinates(string name, IReadOnlyList<InferenceTensor> reference)
        : base(name)
    {
        var length = TensorElement.Elements(reference[0]) / TensorElement.Rows(reference[0]);
        var random = new SplitMix64(0);
        _sketch = new (int, int)[length];
        for (var i = 0; i < length; i++)
            _sketch[i] =
                length <= MaxCoordinates
                    ? (i, 1)
                    : ((int)random.NextBelow(MaxCoordinates), (2 * (int)random.NextBelow(2)) - 1);

        _means = new double[Math.Min(length, MaxCoordinates)];
        _deviations = new double[_means.Length];
        var rows = reference.SelectMany(ReduceRows).ToList();
        _marksMissing = rows.Exists(row => row.Any(double.IsNaN));
        for (var i = 0; i < _means.Length; i++)
        {
            var values = rows.Select(row => row[i])
                .Where(double.IsFinite)
                .DefaultIfEmpty()
                .ToList();
            _means[i] = values.Average();
            var mean = _means[i];
            var deviation = Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));
            // Any real change of a constant column is far; rounding is not.
            _deviations[i] = values.Min() < values.Max() ? deviation : 1e-4 * (Math.Abs(mean) + 1);
        }
    }

    public override int Width => _means.Length + (_marksMissing ? 1 : 0);

    public override double Ridge => 0.005;

    public override bool Accepts(InferenceTensor tensor, int rows) =>
        TensorElement.Elements(tensor) == (long)rows * _sketch.Length;

    public override void Write(InferenceTensor tensor, float[][] points, int offset)
    {
        foreach (var (point, values) in points.Zip(ReduceRows(tensor)))
        {
            for (var i = 0; i < values.Length; i++)
            {
                var score = (values[i] - _means[i]) / _deviations[i];
                if (!double.IsNaN(score))
                    point[offset + i] = (float)Math.Clamp(score, -MaxScore, MaxScore);
                else if (_marksMissing)
                    point[offset + values.Length] = 0.25f;
            }
        }
    }

    private IEnumerable<double[]> ReduceRows(InferenceTensor tensor) =>
        Enumerable.Range(0, TensorElement.Rows(tensor)).Select(row => Reduce(tensor, row));

    private double[] Reduce(InferenceTensor tensor, int row)
    {
        var data = tensor.Data.Span;
        var values = new double[_means.Length];
        for (var i = 0; i < _sketch.Length; i++)
            values[_sketch[i].Place] +=
                _sketch[i].Sign
                * TensorElement.Number(tensor.Datatype, data, (row * _sketch.Length) + i);
        return values;
    }
}
