using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Jobs;

/// <summary>A job's calls to other grains: its models, its evaluation dataset, its leaves and the directory.</summary>
internal sealed class JobCalls(
    string job,
    IGrainFactory grains,
    RunSubmission runs,
    DeviceComparisons comparisons
) : IJobCalls
{
    private string Owner => RoundCleanup.Owner(job);

    public IFederatedDirectoryGrain Directory =>
        grains.GetGrain<IFederatedDirectoryGrain>(IFederatedDirectoryGrain.Key);

    public IRoundLeafGrain Leaf(int round, int leaf) =>
        grains.GetGrain<IRoundLeafGrain>(RoundLeaves.Key(job, round, leaf));

    public Task<ModelVersionId?> AdvanceStartAsync(
        string config,
        CancellationToken cancellationToken
    ) => StartTraining.AdvanceAsync(grains, runs, job, config, cancellationToken);

    public Task<(string Task, DatasetVersionId? Version)> AdvanceImportAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) =>
        StatisticsDataset.AdvanceAsync(
            grains,
            state.Spec!,
            state.Counted!.Statistics!,
            state.ImportTask,
            cancellationToken
        );

    public Task CancelStartAsync(string config, CancellationToken cancellationToken) =>
        StartTraining.CancelAsync(grains, job, config, cancellationToken);

    public Task<DeviceComparison?> FindComparisonAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) =>
        comparisons.FindAsync(
            state.Spec!,
            state.Start!,
            state.Comparison,
            state.Bases[^1],
            state.Counted?.Statistics,
            cancellationToken
        );

    public Task<IReadOnlyList<ModelVersionId>> RegisterAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) => RoundVersions.RegisterAsync(grains, state, cancellationToken);

    public async Task<PromotionDecision?> FindPromotionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var model = grains.GetGrain<IModelGrain>(version.Name);
        return (await model.GetVersionAsync(version.Version, cancellationToken))?.Promotion;
    }

    public async Task CheckStartAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (spec is { Model: { Start: null, Config: null }, Statistics: not null })
            return;

        if (spec.Model is { Start: null, Config: not null })
        {
            if (!ResourceName.IsValid(StartTraining.Run(job)))
                throw new InvalidInputException(
                    $"federated job '{job}': the name is too long. The job's initial training run would get the ID '{StartTraining.Run(job)}', which exceeds the length limit. Choose a shorter name."
                );
            return;
        }

        var start = spec.Model.Start
            ?? throw new InvalidInputException(
                $"federated job '{job}', model.start: expected an initial model version, got none."
            );
        _ = await grains
            .GetGrain<IModelGrain>(start.Name)
            .GetVersionAsync(start.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {start} was not found.");
    }

    public async Task HoldDatasetAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Evaluation?.Dataset is { } dataset)
            await grains
                .GetGrain<IDatasetGrain>(dataset.Name)
                .HoldAsync(
                    new DatasetHold { Holder = Owner, Version = dataset.Version },
                    cancellationToken
                );
    }

    public async Task ReleaseDatasetAsync(FederatedSpec spec)
    {
        if (spec.Evaluation?.Dataset is { } dataset)
            await grains
                .GetGrain<IDatasetGrain>(dataset.Name)
                .ReleaseAsync(Owner, CancellationToken.None);
    }
}
