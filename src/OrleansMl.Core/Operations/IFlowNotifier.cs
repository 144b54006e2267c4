namespace OrleansMl.Core.Operations;

/// <summary>Notifies subscribers of a change such as a new version, an alert or a completion. They read the details themselves.</summary>
public interface IFlowNotifier
{
    /// <summary>Sends a notification, which is durable once this returns. Retry if the outcome is unknown.</summary>
    /// <param name="subject">The changed resource, such as <c>data/parcels</c>.</param>
    Task NotifyAsync(string subject, CancellationToken cancellationToken);
}
