namespace OrleansMl.Core.Connections.Buckets;

public interface IBuckets
{
    /// <summary>Creates a client that uses only the connection's own credentials.</summary>
    IBucket Open(ResolvedConnection connection);
}
