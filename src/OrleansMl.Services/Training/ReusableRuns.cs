using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Training;

/// <summary>Finds an earlier run with the same configuration and inputs.</summary>
internal sealed class ReusableRuns(IGrainFactory grains, Derivations derivations)
{
    public async Task<TrainingRunSnapshot?> FindAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (await FindIdenticalRunAsync(spec, cancellationToken) is { } run)
            return run;

        var respelled = DatasetSpelling.Toggle(spec.Config, spec.Data?.Source ?? spec.Dataset);
        return await FindIdenticalRunAsync(spec with { Config = respelled }, cancellationToken);
    }

    private async Task<TrainingRunSnapshot?> FindIdenticalRunAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        var derivation = await derivations.FindAsync(HashOf(spec, spec.Config), cancellationToken)
            ?? await FindByOriginalConfigAsync(spec, cancellationToken);

        // Another run may have taken the ID of a purged one.
        var run = await FindRunAsync(derivation, cancellationToken);
        if (run?.Spec.Config != spec.Config || run.Spec.Dataset != spec.Dataset)
            return null;
        if (NoisyRowCount.IsMissingIn(run.Spec))
            return null;

        // An erasure changes a version's rows, but not its number.
        foreach (var id in new[] { spec.Dataset, spec.OpenRows }.OfType<DatasetVersionId>())
        {
            var rows = await grains
                .GetGrain<IDatasetGrain>(id.Name)
                .DescribeVersionAsync(id.Version, cancellationToken);
            if (run.SubmittedAt < rows?.ErasedAt)
                return null;
        }
        return run;
    }

    /// <summary>Tries the text under which the model's latest training on this data was recorded, if the storage has respelled it.</summary>
    private async Task<Derivation?> FindByOriginalConfigAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        var uses = await derivations.FindUsesAsync(
            LineageNodeIds.Of(spec.Dataset),
            cancellationToken
        );
        var latest = uses.FirstOrDefault(step =>
            step.Operation is "training"
            && LineageNodeIds.ResourceOf(step.Made) is (ResourceKind.Model, var model)
            && model == spec.Model
        );
        return
            await FindRunAsync(latest, cancellationToken) is { Spec.OriginalConfig: { } original }
            ? await derivations.FindAsync(HashOf(spec, original), cancellationToken)
            : null;
    }

    private async Task<TrainingRunSnapshot?> FindRunAsync(
        Derivation? derivation,
        CancellationToken cancellationToken
    ) =>
        derivation is { By: ['r', 'u', 'n', '/', .. var runId] }
            ? await grains.GetGrain<ITrainingRunGrain>(runId).GetAsync(cancellationToken)
            : null;

    private static string HashOf(TrainingRunSpec spec, string config) =>
        LineageNodeIds.HashOfTraining(
            config,
            [
                LineageNodeIds.Of(spec.Dataset),
                .. spec.OpenRows is { } open ? [LineageNodeIds.Of(open)] : (string[])[],
                .. spec.Start is { } start ? [LineageNodeIds.Of(start.Version)] : (string[])[],
                .. (spec.Encoders ?? [])
                    .Select(encoder => LineageNodeIds.Of(encoder.Version))
                    .Distinct(),
            ]
        );
}
