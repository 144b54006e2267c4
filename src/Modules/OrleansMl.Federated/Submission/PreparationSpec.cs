using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Submission;

/// <summary>A request to prepare a job's initial model: derive its layout and weights, and check that later weights can be written into its model file.</summary>
internal sealed record PreparationSpec
{
    public required string Job { get; init; }

    /// <summary>The job spec, with <see cref="FederatedModel.Start"/> or <see cref="FederatedModel.Features"/> set.</summary>
    public required FederatedSpec Spec { get; init; }

    /// <summary>The result of the first preparation, if the job is being resumed.</summary>
    public PreparedModel? Previous { get; init; }

    /// <summary>The result of the job's statistics round, if it has one.</summary>
    public FederatedStatistics? Statistics { get; init; }
}
