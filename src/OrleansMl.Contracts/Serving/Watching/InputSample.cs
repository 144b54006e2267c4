using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A uniform sample of monitored rows. Samples are merged by keeping the rows with the lowest priorities.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InputSample")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InputSample
{
    /// <summary>A random number for each row, as 32-bit integers.</summary>
    [Id(0)]
    public required ReadOnlyMemory<byte> Priorities { get; init; }

    /// <summary>The rows, one after the other, as 32-bit floats. A category is stored as a code, and a missing value as NaN.</summary>
    [Id(1)]
    public required ReadOnlyMemory<byte> Values { get; init; }
}
