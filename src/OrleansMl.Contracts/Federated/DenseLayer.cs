namespace OrleansMl.Contracts.Federated;

/// <summary>A dense layer.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DenseLayer")]
public sealed record DenseLayer
{
    /// <summary>The name of the weight tensor, of shape [<see cref="Outputs"/>, <see cref="Inputs"/>].</summary>
    [Id(0)]
    public required string Weight { get; init; }

    /// <summary>The name of the bias tensor, of shape [<see cref="Outputs"/>]; null if there is no bias.</summary>
    [Id(1)]
    public string? Bias { get; init; }

    /// <summary>The number of inputs.</summary>
    [Id(2)]
    public required int Inputs { get; init; }

    /// <summary>The number of outputs.</summary>
    [Id(3)]
    public required int Outputs { get; init; }

    /// <summary>The activation function.</summary>
    [Id(4)]
    public DenseActivation Activation { get; init; }
}
