namespace OrleansMl.Federated.Routes;

/// <summary>The acknowledgment of a partial update.</summary>
/// <param name="Received">The number of bytes received so far.</param>
internal sealed record PartReceived(long Received);
