using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>Monitors a model's live requests across all silos. The grain's key is the model's name.</summary>
[Alias("oml.IModelWatchGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelWatchGrain : IGrainWithStringKey
{
    /// <summary>
    /// Accepts a silo's monitoring counts. The reported counts stay in memory until their time window closes. When a time window
    /// closes, its counts and any changes to alerts are stored together.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Report")]
    Task<WatchReceipt> ReportAsync(WatchReport report, CancellationToken cancellationToken);

    /// <summary>
    /// Notifies the grain that new ground truth is available for stored predictions. Quality alerts are checked when the current time
    /// window closes.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [AlwaysInterleave]
    [Alias("Outcomes")]
    Task OutcomesAsync(CancellationToken cancellationToken);

    /// <summary>Returns the monitoring statistics.</summary>
    /// <exception cref="NotFoundException">The model is not monitored.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Get")]
    Task<WatchSnapshot> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns the active and recently cleared alerts, newest first.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("GetAlerts")]
    Task<IReadOnlyList<AlertSnapshot>> GetAlertsAsync(CancellationToken cancellationToken);

    /// <summary>Like <see cref="GetAlertsAsync"/>, but includes the drift and missing values that start flows without being alerts.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("GetTriggers")]
    Task<IReadOnlyList<AlertSnapshot>> GetTriggersAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the active alerts of continuous training. Those that are left out are cleared.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("SetRetrainingAlerts")]
    Task SetRetrainingAlertsAsync(
        IReadOnlyList<AlertSnapshot> alerts,
        CancellationToken cancellationToken
    );
}
