namespace OrleansMl.Core.Operations;

/// <summary>Tells whoever waits that a thing has something new: a version, an alert, an end. They look for themselves what it is.</summary>
public interface IFlowNotifier
{
    /// <summary>Tells. When this returns it can't be lost; call it again where it may not have.</summary>
    /// <param name="subject">The thing: <c>data/parcels</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task NotifyAsync(string subject, CancellationToken cancellationToken);
}
