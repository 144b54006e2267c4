using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Models;

/// <summary>Where one input of a model gets its values.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InputSource")]
public sealed record InputSource
{
    /// <summary>The input's name in the model's signature.</summary>
    [Id(0)]
    public required string Input { get; init; }

    /// <summary>The column's name in the rows.</summary>
    [Id(1)]
    public required string Column { get; init; }

    /// <summary>The feature store feature that fills the column; null if the input data supplies the column itself.</summary>
    [Id(2)]
    public FeatureOrigin? Feature { get; init; }
}
