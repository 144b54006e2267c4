using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Validation;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Services.Scoring;

/// <summary>Reads the conventions from the manifest of a version's training data.</summary>
public sealed class TrainingConventions(
    IModelSource models,
    IGrainFactory grains,
    IProjects projects,
    ILocalArtifacts? artifacts = null,
    IOutcomeRowStore? loops = null
) : ITrainingConventions
{
    /// <inheritdoc/>
    public async Task<InputProtection?> FindProtectionAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var training = await FindImportAsync(version, cancellationToken);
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

    /// <summary>Describes a version's rows with the protection that the user's import gave them.</summary>
    private async Task<DatasetManifest?> FindImportAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        // A rule has no rows, but its requests join those of the application's dataset.
        if (version.Lineage is { IsRule: true, Dataset: null, Bundle: null, Config: not null })
            return await TrainingDatasets.DescribeLatestAsync(
                grains,
                TrainedVersion.Of(version).RequireConfig(),
                cancellationToken
            );

        var rows = await TrainingDatasets.DescribeAsync(
            grains,
            artifacts,
            version,
            cancellationToken
        );
        var model = version.Id.Name;
        if (
            loops is null
            || rows?.Id.Name != RetrainingNames.Dataset(model)
            || await loops.GetStateAsync(model, cancellationToken) is not { Config: [_, ..] config }
        )
            return rows;

        // Pseudonyms show in the values of the outcomes, but redaction does not.
        var table = await TrainingDatasets.DescribeLatestAsync(
            grains,
            StoredConfigs.Get(config),
            cancellationToken
        );
        return rows with
        {
            PersonalData = table
                ?.PersonalData?.Where(column => column.Action is PersonalDataAction.Redact)
                .ToList(),
        };
    }
}
