using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The traffic state of a model, keyed by the model's name: request counters, outcomes and the canary.</summary>
[Alias("oml.IModelTrafficGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelTrafficGrain : IGrainWithStringKey
{
    /// <summary>Returns the state of the current experiment and the decision history.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Get")]
    Task<TrafficSnapshot> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns the routing state for silos; null if the policy has no traffic section.</summary>
    [Alias("GetRouting")]
    Task<TrafficRouting?> GetRoutingAsync(CancellationToken cancellationToken);

    /// <summary>Adds a silo's counters, once per source and sequence number; durable on return. Counters of a finished experiment or step are ignored.</summary>
    [Alias("Report")]
    Task ReportAsync(TrafficReport report, CancellationToken cancellationToken);

    /// <summary>Counts outcomes, deduplicated by ID; durable on return.</summary>
    /// <exception cref="InvalidInputException">An outcome is invalid; none were counted.</exception>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="ConflictException">The model's policy has no traffic section.</exception>
    [ClientAccess(Permission.Predict, ClientScope.Key, OwnerOnly = true)]
    [Alias("Feedback")]
    Task<FeedbackResult> FeedbackAsync(
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>Compares two versions of the current experiment with significance tests.</summary>
    /// <param name="baseline">The baseline version; null for the canary's old version, or else the lowest version number.</param>
    /// <param name="candidate">The candidate version; null for the canary's new version, or else the highest version number.</param>
    /// <param name="confidence">The confidence level, 0.5 to 0.9999.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotFoundException">One of the versions has no requests and no outcomes.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Compare")]
    Task<VersionComparison> CompareAsync(
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    );

    /// <summary>Performs a manual action on the canary; durable on return.</summary>
    /// <exception cref="ConflictException">There is no canary, or it has ended.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.canary")]
    [Alias("Command")]
    Task<TrafficSnapshot> CommandAsync(CanaryCommand command, CancellationToken cancellationToken);
}
