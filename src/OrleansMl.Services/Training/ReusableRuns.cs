using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Training.Configuration;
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
        var hash = LineageNodeIds.HashOfTraining(
            spec.Config,
            [
                LineageNodeIds.Of(spec.Dataset),
                .. spec.Start is { } start ? [LineageNodeIds.Of(start.Version)] : (string[])[],
                .. (spec.Encoders ?? [])
                    .Select(encoder => LineageNodeIds.Of(encoder.Version))
                    .Distinct(),
            ]
        );

        var derivation = await derivations.FindAsync(hash, cancellationToken);
        if (derivation is not { By: ['r', 'u', 'n', '/', .. var runId] })
            return null;

        // Another run may have taken the ID of a purged one.
        var run = await grains.GetGrain<ITrainingRunGrain>(runId).GetAsync(cancellationToken);
        if (run?.Spec.Config != spec.Config || run.Spec.Dataset != spec.Dataset)
            return null;

        // An erasure changes a version's rows, but not its number.
        var rows = await grains
            .GetGrain<IDatasetGrain>(spec.Dataset.Name)
            .DescribeVersionAsync(spec.Dataset.Version, cancellationToken);
        return run.SubmittedAt < rows?.ErasedAt ? null : run;
    }
}
