using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>One-hot coordinates for the frequent values of a category, and one more for all other values.</summary>
internal sealed class CategoryCoordinates : InputCoordinates
{
    private const int MaxValues = 24;
    private const int MinimumCount = 3;

    // Below this, the column is free text or an ID.
    private const double MinimumCoverage = 0.2;

    // Where the reference has no other value at all, one is enough to put a row far away.
    private const float UnseenLength = 4;

    private readonly Dictionary<string, int> _places;
    private readonly float _otherLength;

    public CategoryCoordinates(string name, IEnumerable<InferenceTensor> reference)
        : base(name)
    {
        var values = reference.SelectMany(Values).Select(value => value ?? "").ToList();
        var frequent = values
            .CountBy(value => value)
            .Where(pair => pair.Value >= MinimumCount)
            .OrderByDescending(pair => pair.Value)
            .ThenBy(pair => pair.Key, StringComparer.Ordinal)
            .Take(MaxValues)
            .ToList();
        var covered = frequent.Sum(pair => pair.Value);

        _places = frequent.Index().ToDictionary(pair => pair.Item.Key, pair => pair.Index);
        _otherLength = covered == values.Count ? UnseenLength : 1;
        Width = covered < MinimumCoverage * values.Count ? 0 : frequent.Count + 1;
    }

    public override int Width { get; }

    public override double Ridge => 0.05;

    /// <summary>Returns a tensor's elements as text; null where missing.</summary>
    public static IEnumerable<string?> Values(InferenceTensor tensor)
    {
        var count = TensorElement.Elements(tensor);
        var offset = 0;
        for (var i = 0; i < count; i++)
            yield return TensorElement.Category(tensor.Datatype, tensor.Data.Span, i, ref offset);
    }

    public override bool Accepts(InferenceTensor tensor, int rows) =>
        TensorElement.Elements(tensor) == rows;

    public override void Write(InferenceTensor tensor, float[][] points, int offset)
    {
        foreach (var (point, value) in points.Zip(Values(tensor)))
        {
            if (_places.TryGetValue(value ?? "", out var place))
                point[offset + place] = 1;
            else
                point[offset + _places.Count] = _otherLength;
        }
    }
}
