using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Connections;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Storage.Entra;

namespace OrleansMl.Storage.Buckets;

internal sealed class ConnectionBuckets(
    EntraIdentities identities,
    TimeProvider time,
    ILogger<ConnectionBuckets> logger
) : IBuckets
{
    public IBucket Open(ResolvedConnection connection) =>
        connection.Type is ConnectionType.AzureBlob
            ? BlobBucket.Open(connection, identities, logger)
            : new S3Buckets(time).Open(connection);
}
