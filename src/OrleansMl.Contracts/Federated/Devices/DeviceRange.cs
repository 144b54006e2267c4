using System.ComponentModel;

namespace OrleansMl.Contracts.Federated;

/// <summary>The plausible values of a numeric column, including both ends. Training bounds the influence of an example outside them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeviceRange
{
    /// <summary>The distance from a range's center, in multiples of half its width, beyond which SGD ignores an example.</summary>
    public const float MaxDistance = 10;

    /// <summary>The lowest value, which is finite.</summary>
    public required double Min { get; init; }

    /// <summary>The highest value, which is finite.</summary>
    public required double Max { get; init; }
}
