using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Scoring;

/// <summary>Finds the data that a model version was trained on.</summary>
public static class TrainingDatasets
{
    /// <summary>Returns the description of the training dataset; null if the version records none or it was deleted.</summary>
    public static async Task<DatasetManifest?> FindAsync(
        IModelSource models,
        IGrainFactory grains,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(models);
        ArgumentNullException.ThrowIfNull(grains);
        // With feature views, Dataset is the joined training set.
        var lineage = (await models.FindVersionAsync(version, cancellationToken))?.Lineage;
        if ((lineage?.Data?.Source ?? lineage?.Dataset) is not { } id)
            return null;

        return await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .DescribeVersionAsync(id.Version, cancellationToken);
    }
}
