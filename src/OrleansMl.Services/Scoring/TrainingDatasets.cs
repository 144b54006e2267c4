using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Scoring;

/// <summary>Finds the data that a model version was trained on.</summary>
public static class TrainingDatasets
{
    /// <summary>Returns the description of the training dataset; null if the version records none or it was deleted.</summary>
    public static async Task<DatasetManifest?> FindAsync(
        IModelSource models,
        IGrainFactory grains,
        ILocalArtifacts? artifacts,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(models);
        ArgumentNullException.ThrowIfNull(grains);
        var snapshot = await models.FindVersionAsync(version, cancellationToken);
        return await DescribeAsync(grains, artifacts, snapshot, cancellationToken);
    }

    /// <summary>Returns the description of the latest version of the dataset that a configuration names; null if it has none.</summary>
    internal static Task<DatasetManifest?> DescribeLatestAsync(
        IGrainFactory grains,
        TrainingConfig config,
        CancellationToken cancellationToken
    ) =>
        grains
            .GetGrain<IDatasetGrain>(config.Dataset.Name)
            .DescribeVersionAsync(version: null, cancellationToken);

    internal static async Task<DatasetManifest?> DescribeAsync(
        IGrainFactory grains,
        ILocalArtifacts? artifacts,
        ModelVersionSnapshot? version,
        CancellationToken cancellationToken
    )
    {
        if (version?.Lineage.Bundle?.Reference is { } bundled)
            return (
                await BundledReference.ReadAsync(artifacts, bundled, cancellationToken)
            ).Training;

        // With feature views, Dataset is the joined training set.
        var lineage = version?.Lineage;
        if ((lineage?.Data?.Source ?? lineage?.Dataset) is not { } id)
            return null;

        var dataset = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .DescribeVersionAsync(id.Version, cancellationToken);
        return dataset is { Policy: null } && lineage.Protects(id)
            ? PrivacyPolicies.ToPublicView(dataset, rows: null)
            : dataset;
    }
}
