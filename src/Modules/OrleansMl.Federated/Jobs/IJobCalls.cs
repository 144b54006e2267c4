using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Jobs;

/// <summary>The calls of a <see cref="RoundStateMachine"/> to other grains.</summary>
internal interface IJobCalls
{
    IFederatedDirectoryGrain Directory { get; }

    IRoundLeafGrain Leaf(int round, int leaf);

    /// <summary>Trains the job's initial version. Returns null until it exists.</summary>
    Task<ModelVersionId?> AdvanceStartAsync(string config, CancellationToken cancellationToken);

    /// <inheritdoc cref="StatisticsDataset.AdvanceAsync"/>
    Task<(string Task, DatasetVersionId? Version)> AdvanceImportAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    );

    Task CancelStartAsync(string config, CancellationToken cancellationToken);

    /// <summary>Resolves <c>evaluation.compare_with</c>. Returns null until the version's weights exist.</summary>
    Task<DeviceComparison?> FindComparisonAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="RoundVersions.RegisterAsync"/>
    Task<IReadOnlyList<ModelVersionId>> RegisterAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    );

    Task<PromotionDecision?> FindPromotionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    );
}
