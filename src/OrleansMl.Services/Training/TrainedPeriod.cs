using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Training;

/// <summary>The rows of a time-split dataset that a model version was trained on.</summary>
/// <param name="Dataset">The dataset version.</param>
/// <param name="Until">The end of those rows.</param>
internal sealed record TrainedPeriod(DatasetManifest Dataset, SplitBoundary Until)
{
    /// <summary>Returns a version's period; null unless it was trained here on a dataset that is split by time.</summary>
    public static async Task<TrainedPeriod?> FindAsync(
        IGrainFactory grains,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var requirement = await new DataResolver(grains).GetRequirementAsync(
            version,
            cancellationToken
        );
        if (requirement.Source is not { } source)
            return null;
        var dataset = await grains
            .GetGrain<IDatasetGrain>(source.Name)
            .DescribeVersionAsync(source.Version, cancellationToken);
        if (
            dataset?.Splits
            is not { Time: not null, TrainUntil: { } train, ValidationUntil: { } validation }
        )
            return null;

        // After a cross-validation or a backtest, the final model is trained on the validation rows too.
        var usedValidation =
            version.Lineage.Config is { } yaml
            && TrainingConfigParser.TryParse(yaml, out var config, out _)
            && (
                config.CrossValidation is not null
                || TaskRegistry.Of(version.Signature).FitsValidationRows
            );
        return new TrainedPeriod(dataset, usedValidation ? validation : train);
    }
}
