using System.Numerics;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring;

/// <summary>Counts a version's calls in one window. Not thread-safe.</summary>
internal sealed class WindowCounter(VersionProfile profile, long window)
{
    // This many elements per row suffice for a histogram of a large image or long vector.
    private const int ElementsPerRow = 4_096;

    private readonly FeatureCounter[] _features =
    [
        .. profile.Features.Select(f => new FeatureCounter(f)),
    ];

    // Callers rarely change the order of their tensors, so a search starts where the feature was last found.
    private readonly int[] _positions = new int[profile.Features.Count];
    private InputSampler? _sampler;
    private IReadOnlyList<RejectionCount>? _rejections;
    private long _calls;
    private long _rows;
    private long _outliers;
    private long _measured;
    private long _distant;

    /// <summary>Counts a call and records its rows' outlier scores.</summary>
    public int Add(WatchedCall call, OutlierPolicy? outliers, RowScores scores)
    {
        var rows = call.Inputs.Count == 0 ? 0 : TensorElement.Rows(call.Inputs[0]);
        scores.Begin(rows);
        _calls++;
        _rows += rows;
        var imputed = call.Imputed?.Select(cell => (cell.Row, cell.Column)).ToHashSet();
        for (var i = 0; i < _features.Length; i++)
        {
            var feature = profile.Features[i];
            if (Find(i, feature, feature.IsOutput ? call.Outputs : call.Inputs) is { } tensor)
                Add(
                    i,
                    tensor,
                    feature.IsOutput ? null : outliers,
                    rows,
                    scores,
                    feature.IsOutput ? null : imputed
                );
        }

        if (profile.Sampling is { } plan)
        {
            _sampler ??= new InputSampler(
                plan,
                BitConverter.DoubleToUInt64Bits(CallSampling.Draw(call.CallId))
                    ^ (ulong)call.At.UtcTicks
            );
            _sampler.Add(call, rows, imputed);
        }
        return rows;
    }

    public void Add(RejectionCount rejection) =>
        _rejections = Rejections.Add(_rejections, [rejection]);

    public void AddOutlier() => _outliers++;

    public void AddDistances(int measured, int distant)
    {
        _measured = _measured + measured;
        _distant = _distant + distant;
    }

    public WindowCounts ToCounts() =>
        new()
        {
            Window = window,
            Calls = _calls,
            Rows = _rows,
            Outliers = _outliers,
            MeasuredRows = _measured,
            OutOfDistribution = _distant,
            Sample = _sampler?.ToSample(),
            Rejections = _rejections,
            Features = [.. _features.Select(f => f.ToCounts())],
        };

    private InferenceTensor? Find(
        int index,
        FeatureProfile feature,
        IReadOnlyList<InferenceTensor> tensors
    )
    {
        var count = tensors.Count;
        for (var step = 0; step < count; step++)
        {
            var position = (_positions[index] + step) % count;
            var tensor = tensors[position];
            if (tensor.Name != feature.Name || tensor.Datatype != feature.Datatype)
                continue;

            _positions[index] = position;
            return tensor;
        }
        return null;
    }

    private void Add(
        int index,
        InferenceTensor tensor,
        OutlierPolicy? outliers,
        int rows,
        RowScores scores,
        HashSet<(int Row, string Column)>? imputed
    )
    {
        var feature = profile.Features[index];
        // An output without a batch dimension counts as one row.
        var own = Math.Max(1, TensorElement.Rows(tensor));
        var width = TensorElement.Elements(tensor) / own;
        var offset = 0;
        for (var row = 0; row < own; row++)
        {
            if (width == 1 && imputed?.Contains((row, feature.Column ?? feature.Name)) == true)
            {
                // A string is read only to move the offset past it.
                if (tensor.Datatype == TensorDatatypes.Bytes)
                    TensorElement.Category(tensor.Datatype, tensor.Data.Span, row, ref offset);
                _features[index].AddMissing();
            }
            else if (feature.IsCategory)
                AddCategories(index, tensor, outliers, row, width, ref offset, scores, rows);
            else if (tensor.Datatype != TensorDatatypes.Bytes)
                AddNumbers(index, tensor, outliers, row, width, scores, rows);
        }
    }

    // A step that shares a factor with an image's size would always land on the same color channel or the same columns.
    private static int SamplingStep(int width)
    {
        var step = Math.Max(1, width / ElementsPerRow);
        while (step > 1 && !BigInteger.GreatestCommonDivisor(step, width).IsOne)
            step++;
        return step;
    }

    private void AddCategories(
        int index,
        InferenceTensor tensor,
        OutlierPolicy? outliers,
        int row,
        int width,
        ref int offset,
        RowScores scores,
        int rows
    )
    {
        var feature = profile.Features[index];
        var counter = _features[index];
        for (var i = 0; i < width; i++)
        {
            var category = TensorElement.Category(
                tensor.Datatype,
                tensor.Data.Span,
                (row * width) + i,
                ref offset
            );
            var isOff = category is null
                ? feature.ExpectedMissing is 0
                : feature.CategoriesComplete && feature.BinOf(category) == feature.BinCount - 1;
            if (category is null)
                counter.AddMissing();
            else
                counter.Add(category);
            if (isOff && outliers is { UnseenCategories: true } && row < rows)
                scores.Record(row, double.PositiveInfinity, index, category);
        }
    }

    private void AddNumbers(
        int index,
        InferenceTensor tensor,
        OutlierPolicy? outliers,
        int row,
        int width,
        RowScores scores,
        int rows
    )
    {
        var feature = profile.Features[index];
        var counter = _features[index];
        var data = tensor.Data.Span;
        var step = SamplingStep(width);
        var sum = 0.0;
        var count = 0;
        var largest = double.NegativeInfinity;
        for (var i = 0; i < width; i += step)
        {
            var value =
                TensorElement.Number(tensor.Datatype, data, (row * width) + i) * feature.Scale;
            if (double.IsNaN(value))
                continue;
            sum += value;
            count++;
            largest = Math.Max(largest, value);
            if (!feature.Largest)
                counter.Add(value);
        }
        if (count == 0)
        {
            counter.AddMissing();
            if (outliers is not null && feature.ExpectedMissing is 0 && row < rows)
                scores.Record(row, double.PositiveInfinity, index, null);
            return;
        }
        if (feature.Largest)
            counter.Add(largest);
        if (
            outliers is not null
            && row < rows
            && feature is { Center: { } center, Spread: { } spread }
        )
        {
            var mean = sum / count;
            scores.Record(row, Math.Abs(mean - center) / spread, index, mean, outliers.Threshold);
        }
    }
}
