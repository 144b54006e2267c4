using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Models;

/// <summary>The data that a model needs: where its training rows came from, and how any row becomes its inputs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DataRequirement")]
public sealed record DataRequirement
{
    /// <summary>The dataset version that the configuration names, before features were joined; null for a model that was not trained here.</summary>
    [Id(0)]
    public DatasetVersionId? Source { get; init; }

    /// <summary>The column with each row's timestamp. Rows that carry it are joined point-in-time; null: every row gets the latest feature values.</summary>
    [Id(1)]
    public string? Time { get; init; }

    /// <summary>The column or feature of each input.</summary>
    [Id(2)]
    public required IReadOnlyList<InputSource> Inputs { get; init; }
}
