using OrleansMl.Contracts.Serving;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>One tensor of a sequence's state.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequenceTensor")]
internal sealed record SequenceTensor
{
    /// <summary>The model output that produces the tensor.</summary>
    [Id(0)]
    public required string Output { get; init; }

    /// <summary>The value, named after the model input that receives it.</summary>
    [Id(1)]
    public required InferenceTensor Tensor { get; init; }
}
