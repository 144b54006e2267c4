using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Models;

/// <summary>Describes a model's training dataset, and the column or feature that supplies each of the model's inputs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DataRequirement")]
public sealed record DataRequirement
{
    /// <summary>
    /// The dataset version given in the training configuration. It does not include any features that were joined from the feature store. Null if the
    /// model was not trained in OrleansMl.
    /// </summary>
    [Id(0)]
    public DatasetVersionId? Source { get; init; }

    /// <summary>
    /// The column that contains each row's timestamp. Rows with a timestamp get their features by a point-in-time join. If this property is
    /// null, every row gets the latest feature values.
    /// </summary>
    [Id(1)]
    public string? Time { get; init; }

    /// <summary>The dataset column or feature that supplies each of the model's inputs.</summary>
    [Id(2)]
    public required IReadOnlyList<InputSource> Inputs { get; init; }

    /// <summary>The columns that <c>input_features: all</c> or <c>except</c> left out. A JSON row may contain them. Null if there are none.</summary>
    [Id(3)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? IgnoredColumns { get; init; }

    /// <summary>Rounded bounds of a regression's labels. Live quality counts an outcome far beyond them apart. Null if they are unknown or private.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PlausibleRange? Labels { get; init; }
}
