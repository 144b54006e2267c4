using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Validation;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Services.Scoring;

/// <summary>Reads the conventions from the manifest of a version's training data.</summary>
public sealed class TrainingConventions(
    IModelSource models,
    IGrainFactory grains,
    IProjects projects,
    ILocalArtifacts? artifacts = null
) : ITrainingConventions
{
    /// <inheritdoc/>
    public async Task<InputProtection?> FindProtectionAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var training = await TrainingDatasets.DescribeAsync(
            grains,
            artifacts,
            version,
            cancellationToken
        );
        var columns = InputProtection.FindColumns(version.Signature, training);
        if (columns.Count == 0)
            return null;

        // Only a dataset of this cluster may name another project's key: a bundle's manifest is the word of whoever imported it.
        var imported = training?.PersonalData?.FirstOrDefault(column =>
            column.Action is PersonalDataAction.Pseudonymize
        );
        var project =
            training is null || version.Lineage.Bundle is not null
                ? projects.OwnerOf(version.Id.Name)
                : imported?.KeyProject ?? projects.OwnerOf(training.Id.Name);
        return new InputProtection(
            version.Signature,
            columns,
            await grains.GetGrain<IPseudonymKeyGrain>(project).GetAsync(cancellationToken),
            hashesAsWritten: imported is { IsNormalized: false }
        );
    }

    /// <inheritdoc/>
    public async Task RequireUnitsAsync(
        ModelVersionId version,
        DatasetManifest scored,
        IReadOnlyList<string> columns,
        CancellationToken cancellationToken
    )
    {
        if (
            await TrainingDatasets.FindAsync(
                models,
                grains,
                artifacts,
                version,
                cancellationToken
            ) is
            { } training
        )
            RecordedUnits.RequireSame(scored, training, columns);
    }
}
