using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Models;

/// <summary>Describes a model's training dataset, and the column or feature that supplies each of the model's inputs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DataRequirement")]
public sealed record DataRequirement
{
    /// <summary>The dataset version in the training configuration, without the features joined from the feature store; null for a model that was not trained here.</summary>
    [Id(0)]
    public DatasetVersionId? Source { get; init; }

    /// <summary>The column with each row's timestamp. Rows with a timestamp get their features by a point-in-time join. If null, every row gets the latest feature values.</summary>
    [Id(1)]
    public string? Time { get; init; }

    /// <summary>The column or feature of each input.</summary>
    [Id(2)]
    public required IReadOnlyList<InputSource> Inputs { get; init; }
}
