using System.ComponentModel;

namespace OrleansMl.Contracts.Federated;

/// <summary>How the label column of a device's examples becomes a graph input.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeviceTarget
{
    /// <summary>The column's name.</summary>
    public required string Name { get; init; }

    /// <summary>The graph's input, of shape [N]: INT64 indices into <see cref="Classes"/>, or the column's own values.</summary>
    public required string Tensor { get; init; }

    /// <summary>The labels as text (<c>true</c> and <c>false</c> for booleans), or null for a numeric target.</summary>
    public IReadOnlyList<string>? Classes { get; init; }

    /// <summary>For a target without classes: <c>FP64</c>, <c>BYTES</c> (a string that lists tags), or null for <c>FP32</c>.</summary>
    public string? Datatype { get; init; }

    /// <summary>The shape of one example's numeric target, or null for a single value. The graph's input is then [N, …]. Requires format 3.</summary>
    public IReadOnlyList<long>? Shape { get; init; }

    /// <summary>For numbers: their plausible range, or null. The training graph enforces it; devices only count the examples outside it.</summary>
    public DeviceRange? Range { get; init; }
}
