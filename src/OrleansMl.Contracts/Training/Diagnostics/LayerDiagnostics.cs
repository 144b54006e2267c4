namespace OrleansMl.Contracts.Training.Diagnostics;

/// <summary>Measurements of one layer of a network. A value is null if the layer has no such measurement.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LayerDiagnostics")]
public sealed record LayerDiagnostics
{
    /// <summary>The layer's name, as in the weights file: <c>combiner.0</c>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The layer's type, such as <c>Linear</c> or <c>Relu</c>.</summary>
    [Id(1)]
    public required string Type { get; init; }

    /// <summary>The median L2 norm of the weights' gradient over the sampled steps.</summary>
    [Id(2)]
    public double? GradientNorm { get; init; }

    /// <summary>The median of ‖update‖ / ‖weights‖ over the sampled steps.</summary>
    [Id(3)]
    public double? UpdateRatio { get; init; }

    /// <summary>The fraction of the units that were inactive for every sampled row, 0 to 1.</summary>
    [Id(4)]
    public double? DeadFraction { get; init; }

    /// <summary>The fraction of the activations that were within 1% of a limit, 0 to 1.</summary>
    [Id(5)]
    public double? SaturatedFraction { get; init; }
}
