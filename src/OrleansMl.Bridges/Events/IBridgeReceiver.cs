namespace OrleansMl.Bridges.Events;

/// <summary>An incoming bridge. Outgoing bridges implement <see cref="Core.Events.IEventHandler"/>.</summary>
internal interface IBridgeReceiver
{
    /// <summary>Copies messages until it is cancelled, retrying after every failure.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}
