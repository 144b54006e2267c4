namespace OrleansMl.Contracts.Training.Diagnostics;

/// <summary>Measurements of one layer of a network. A measurement that does not apply to the layer is null.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LayerDiagnostics")]
public sealed record LayerDiagnostics
{
    /// <summary>The layer's name in the weights file, such as <c>combiner.0</c>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The layer's type, such as <c>Linear</c> or <c>Relu</c>.</summary>
    [Id(1)]
    public required string Type { get; init; }

    /// <summary>The median L2 norm of the weights' gradient over a sample of training steps.</summary>
    [Id(2)]
    public double? GradientNorm { get; init; }

    /// <summary>
    /// How much one training step changes the layer's weights: ‖update‖ / ‖weights‖. The value is the median over a sample of steps.
    /// </summary>
    [Id(3)]
    public double? UpdateRatio { get; init; }

    /// <summary>The fraction of the layer's neurons that were inactive for every sampled row, 0 to 1.</summary>
    [Id(4)]
    public double? DeadFraction { get; init; }

    /// <summary>The fraction of the layer's activations that were within 1% of the activation function's upper or lower limit, from 0 to 1.</summary>
    [Id(5)]
    public double? SaturatedFraction { get; init; }
}
