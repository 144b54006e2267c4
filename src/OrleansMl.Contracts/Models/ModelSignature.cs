namespace OrleansMl.Contracts.Models;

/// <summary>The inputs and outputs of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelSignature")]
public sealed record ModelSignature
{
    /// <summary>The inputs, as raw features.</summary>
    [Id(0)]
    public required IReadOnlyList<TensorSignature> Inputs { get; init; }

    /// <summary>Outputs.</summary>
    [Id(1)]
    public required IReadOnlyList<TensorSignature> Outputs { get; init; }

    /// <summary>The labels by class index, for a classifier.</summary>
    [Id(2)]
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary><c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>.</summary>
    [Id(3)]
    public string Task { get; init; } = "unknown";
}
