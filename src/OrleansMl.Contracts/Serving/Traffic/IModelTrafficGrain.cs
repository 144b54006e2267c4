using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// Manages a model's traffic state: its request counters, the reported outcomes of its predictions and its canary rollout. The
/// grain's key is the model's name.
/// </summary>
[Alias("oml.IModelTrafficGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelTrafficGrain : IGrainWithStringKey
{
    /// <summary>
    /// Returns the state of the model's current traffic experiment and the history of traffic decisions, such as canary promotions.
    /// </summary>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Get")]
    Task<TrafficSnapshot> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns the state that silos need to route the model's requests, or null if the serving policy has no <c>traffic</c> section.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("GetRouting")]
    Task<TrafficRouting?> GetRoutingAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Adds a silo's request counters to the totals and stores them durably before returning. If a silo process sends the same sequence
    /// number twice, the second report is ignored. Counters that belong to a finished traffic experiment or canary step are ignored.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Report")]
    Task ReportAsync(TrafficReport report, CancellationToken cancellationToken);

    /// <summary>Records the reported outcomes of predictions, deduplicated by ID, and stores them durably before returning.</summary>
    /// <exception cref="InvalidInputException">At least one outcome is invalid, so no outcome in the request was counted.</exception>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="ConflictException">The model's policy has no traffic section.</exception>
    [ClientAccess(Permission.Predict, ClientScope.Key, OwnerOnly = true)]
    [Alias("Feedback")]
    Task<FeedbackResult> FeedbackAsync(
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Tests whether two model versions differ significantly in the current traffic experiment. If traffic is no longer divided between
    /// versions, the last experiment that ended is used.
    /// </summary>
    /// <param name="baseline">
    /// The baseline version. In a canary rollout, null selects the version being replaced. Otherwise, null selects the lowest version number.
    /// </param>
    /// <param name="candidate">
    /// The candidate version. In a canary rollout, null selects the version being rolled out. Otherwise, null selects the highest version number.
    /// </param>
    /// <param name="confidence">The confidence level, 0.5 to 0.9999.</param>
    /// <param name="cancellationToken">Cancels waiting for the call's result.</param>
    /// <exception cref="NotFoundException">One of the versions has no requests and no outcomes.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Compare")]
    Task<VersionComparison> CompareAsync(
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    );

    /// <summary>Like <see cref="CompareAsync"/>, but for the current experiment or one of the last 10 that ended, selected by its number.</summary>
    /// <exception cref="NotFoundException">The experiment's results are not stored, or one of the versions has no requests and no outcomes.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("CompareExperiment")]
    Task<VersionComparison> CompareExperimentAsync(
        long experiment,
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    );

    /// <summary>Advances, promotes or rolls back the canary manually, and stores the change durably before returning.</summary>
    /// <exception cref="ConflictException">There is no canary, it has ended, or it is not the one that the command expects.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.canary")]
    [Alias("Command")]
    Task<TrafficSnapshot> CommandAsync(CanaryCommand command, CancellationToken cancellationToken);
}
