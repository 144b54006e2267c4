using OrleansMl.Contracts.Connections;

namespace OrleansMl.Core.Connections;

/// <summary>Reads from one family of servers. Its errors contain neither secrets nor addresses.</summary>
public interface IConnector
{
    bool Supports(ConnectionType type);

    /// <summary>Connects and authenticates, or throws the reason why it cannot.</summary>
    Task TestAsync(ResolvedConnection connection, CancellationToken cancellationToken);

    Task<ISourceContent> OpenAsync(SourceRequest request, CancellationToken cancellationToken);
}
