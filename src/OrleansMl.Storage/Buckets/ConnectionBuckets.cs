using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Connections;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Operations;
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
            ? Integration.Azure.Use<IBucket>(() => BlobBucket.Open(connection, identities, logger))
            : Integration.Aws.Use<IBucket>(() => new S3Buckets(time).Open(connection));
}
