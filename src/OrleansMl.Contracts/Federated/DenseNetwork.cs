namespace OrleansMl.Contracts.Federated;

/// <summary>A sequence of dense layers, y = activation(W·x + b), which a device can train without an ML framework.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DenseNetwork")]
public sealed record DenseNetwork
{
    /// <summary>The number of input values per example.</summary>
    [Id(0)]
    public required int Inputs { get; init; }

    /// <summary>
    /// The factors by which the raw inputs are multiplied before the first layer. The list holds either one factor for all inputs or one
    /// factor per input.
    /// </summary>
    [Id(1)]
    public IReadOnlyList<double> Scale { get; init; } = [1];

    /// <summary>The offsets that are added to the inputs after scaling. The list holds either one offset for all inputs or one offset per input.</summary>
    [Id(2)]
    public IReadOnlyList<double> Shift { get; init; } = [0];

    /// <summary>The layers, from first to last.</summary>
    [Id(3)]
    public required IReadOnlyList<DenseLayer> Layers { get; init; }

    /// <summary>The loss function.</summary>
    [Id(4)]
    public DenseLoss Loss { get; init; }

    /// <summary>
    /// The largest plausible magnitude of the inputs after scaling and shifting; 0 means no limit. An example that exceeds a limit by the
    /// factor d has the weight 1 / d², or 0 if d is above 10. The list holds either one limit for all inputs or one limit per input. It is
    /// null if no input has a limit.
    /// </summary>
    [Id(80)]
    public IReadOnlyList<double>? Limit { get; init; }
}
