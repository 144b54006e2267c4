using Amazon.Runtime;
using Amazon.S3;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Storage.Buckets;

internal sealed class S3Buckets(TimeProvider time) : IBuckets
{
    public IBucket Open(ResolvedConnection connection)
    {
        // Without explicit credentials, the SDK would lend the silo's own role to a project.
        var options = connection.Options;
        if (
            options.AccessKeyId is not [_, ..] keyId
            || connection.RevealSecret() is not [_, ..] secret
        )
            throw new InvalidInputException(
                $"Connection '{connection}' has an empty access key. Ask an administrator to set AccessKeyId and Secret."
            );

        var config = S3Clients.Configure(
            new S3ArtifactOptions { Endpoint = options.Endpoint, Region = options.Region },
            time
        );

        // The environment could select another endpoint, or the mode 'auto', which queries the instance metadata service.
        config.DefaultConfigurationMode = DefaultConfigurationMode.Standard;
        config.IgnoreConfiguredEndpointUrls = true;
        return new S3Bucket(
            new AmazonS3Client(new BasicAWSCredentials(keyId, secret), config),
            connection
        );
    }
}
