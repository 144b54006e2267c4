namespace OrleansMl.Contracts.Models;

/// <summary>A part of a model that fine-tuning can freeze or give its own learning rate.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ParameterGroup")]
public sealed record ParameterGroup
{
    /// <summary>The name to use as a key of <c>start_from.rates</c>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The number of parameters. Null for an ONNX graph's <c>trunk</c> and <c>heads</c>, which depend on the training target.</summary>
    [Id(1)]
    public long? Parameters { get; init; }

    /// <summary>How many of the parameters the model's author froze, with <c>requires_grad=False</c>.</summary>
    [Id(2)]
    public long FrozenParameters { get; init; }
}
