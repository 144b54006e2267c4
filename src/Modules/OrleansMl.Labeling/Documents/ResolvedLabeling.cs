using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Labeling.Votes;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Labeling.Documents;

/// <summary>A labeling with the exact versions of everything that it reads.</summary>
/// <param name="Labeling">The labeling's version.</param>
/// <param name="Dataset">The rows.</param>
/// <param name="Functions">The functions, in the labeling's order.</param>
public sealed record ResolvedLabeling(
    LabelingSnapshot Labeling,
    DatasetManifest Dataset,
    IReadOnlyList<BoundFunction> Functions
)
{
    /// <summary>The labeling's version, <c>name@version</c>.</summary>
    public string Id => $"{Labeling.Name}@{Labeling.Version}";

    /// <summary>Lists the lineage names of what it reads, in the order in which <see cref="Labelings"/> resolves them.</summary>
    public IReadOnlyList<string> GetInputs() =>
        [
            LineageNodeIds.OfLabeling(Id),
            LineageNodeIds.Of(Dataset.Id),
            .. Functions.Select(function => function.Source).OfType<string>(),
            .. Functions.SelectMany(function => function.FeatureSources).Distinct(),
        ];
}
