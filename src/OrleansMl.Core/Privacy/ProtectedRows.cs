using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Privacy;

/// <summary>
/// Decides which datasets a version must treat as private. Whatever is stored, served or exported with a version that states an ε must
/// not be computed from their rows or statistics.
/// </summary>
public static class ProtectedRows
{
    /// <summary>Checks whether a version's privacy guarantee is about a dataset's rows. Its versions share rows, so only the name counts.</summary>
    public static bool Protects(this ModelLineage? lineage, string dataset) =>
        lineage?.Privacy is not null && lineage.NamesDataset(dataset);

    /// <inheritdoc cref="Protects(ModelLineage?, string)"/>
    public static bool Protects(this ModelLineage? lineage, DatasetVersionId? dataset) =>
        dataset is { } id && lineage.Protects(id.Name);

    /// <summary>Checks whether a version was trained on a dataset, or on its join with features.</summary>
    public static bool NamesDataset(this ModelLineage lineage, string dataset) =>
        lineage.Dataset?.Name == dataset || lineage.Data?.Source?.Name == dataset;
}
