using System.Text.Json.Serialization;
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

    /// <summary>The name of the dataset column that contains the input's values.</summary>
    [Id(1)]
    public required string Column { get; init; }

    /// <summary>The feature that the feature store supplies for this column; null if the column comes directly from the input data.</summary>
    [Id(2)]
    public FeatureOrigin? Feature { get; init; }

    /// <summary>Null unless the input is a number whose range training recorded. Versions with a privacy guarantee have none.</summary>
    [Id(3)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PlausibleRange? Plausible { get; init; }
}
