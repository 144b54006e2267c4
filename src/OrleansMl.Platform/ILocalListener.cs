namespace OrleansMl.Platform;

/// <summary>An open address of an <see cref="ILocalTransport"/>.</summary>
public interface ILocalListener : IDisposable
{
    /// <summary>Waits for the next client. The caller owns the stream.</summary>
    Task<Stream> AcceptAsync(CancellationToken cancellationToken);
}
