using OrleansMl.Contracts.Federated;

namespace OrleansMl.Worker.Packaging;

/// <summary>A graph input or target whose values have a plausible range.</summary>
/// <param name="Shape">The shape of one example.</param>
internal sealed record RangedTensor(
    string Name,
    string Datatype,
    IReadOnlyList<long> Shape,
    DeviceRange Range
)
{
    /// <summary>The number of values per example.</summary>
    public int Width => (int)Shape.Aggregate(1L, (product, length) => product * length);

    public double Center => (Range.Min / 2) + (Range.Max / 2);

    public double Radius => (Range.Max / 2) - (Range.Min / 2);
}
