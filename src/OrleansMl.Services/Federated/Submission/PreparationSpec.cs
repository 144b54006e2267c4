using OrleansMl.Contracts.Federated;

namespace OrleansMl.Services.Federated.Submission;

/// <summary>The ask to read a job's start: layout, first weights, and whether later weights can be written into its model file.</summary>
internal sealed record PreparationSpec
{
    /// <summary>The job.</summary>
    public required string Job { get; init; }

    /// <summary>Its ask; <see cref="FederatedModel.Start"/> is given.</summary>
    public required FederatedSpec Spec { get; init; }

    /// <summary>The result of the first preparation, if the job is being resumed.</summary>
    public PreparedModel? Previous { get; init; }
}
