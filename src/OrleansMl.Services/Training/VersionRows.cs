using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Training;

/// <summary>Finds the rows that a version has seen: the recorded ones, or those that follow from its lineage.</summary>
internal static class VersionRows
{
    /// <summary>Returns the seen rows; null if they are unknown.</summary>
    public static async Task<SeenRows?> FindSeenAsync(
        IGrainFactory grains,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Lineage.Seen is { } recorded)
            return recorded;
        if (await FindDatasetAsync(grains, version, cancellationToken) is not { } dataset)
            return null;

        // An import names its dataset, but only a split by time suggests which of the rows it was trained on.
        if (version.Lineage is { Run: null, Config: null } && dataset.Splits.Time is null)
            return null;
        if (version.Judged is not null)
            return TrainedRows.OfRefit(dataset, isUpdate: false, start: null);

        // A version that does not record its rows was never trained on test rows, so ancestors can only add validation rows.
        var fitsValidation = false;
        SeenRows? start = null;
        HashSet<ModelVersionId> visited = [];
        for (var each = version; each is not null && visited.Add(each.Id); )
        {
            start = each.Lineage.Seen;
            if (start is not null)
                break;

            fitsValidation = FitsValidationRows(each, dataset);
            if (fitsValidation && (each == version || dataset.Splits.Time is null))
                break;

            // By time, an ancestor's validation rows are training rows of a later dataset version.
            fitsValidation &= each.Lineage.Dataset == version.Lineage.Dataset;
            each = fitsValidation ? null : await FindParentAsync(grains, each, cancellationToken);
        }
        return TrainedRows.OfTraining(dataset, fitsValidation, start);
    }

    private static async Task<DatasetManifest?> FindDatasetAsync(
        IGrainFactory grains,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var requirement = await grains.GetRequirementAsync(version, cancellationToken);
        return requirement.Source is { } source
            ? await grains
                .GetGrain<IDatasetGrain>(source.Name)
                .DescribeVersionAsync(source.Version, cancellationToken)
            : null;
    }

    /// <summary>Returns the version that this one was warm-started from, if it was trained on the same dataset.</summary>
    private static async Task<ModelVersionSnapshot?> FindParentAsync(
        IGrainFactory grains,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Lineage.Parent is not { } id)
            return null;

        // The version's own grain also knows a parent that is in the trash.
        var parent = await grains.GetGrain<IModelVersionGrain>($"{id}").GetAsync(cancellationToken);
        return parent?.Lineage.Dataset?.Name == version.Lineage.Dataset?.Name ? parent : null;
    }

    // After a cross-validation, a backtest or Newton's method, the final model is fitted on the validation rows too.
    private static bool FitsValidationRows(ModelVersionSnapshot version, DatasetManifest dataset)
    {
        if (version.Evaluations.Any(evaluation => evaluation.Split == "cross_validation"))
            return true;
        if (TrainedVersion.Of(version).Config is not { } config)
            return false;

        return config.CrossValidation is not null
            || TaskRegistry.Of(version.Signature).FitsValidationRows
            || SolverDefaults.FitsValidationRows(config, dataset);
    }
}
