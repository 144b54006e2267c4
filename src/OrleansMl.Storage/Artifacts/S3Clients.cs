using Amazon;
using Amazon.Runtime;
using Amazon.S3;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Creates clients for Amazon S3 and compatible servers.</summary>
internal static class S3Clients
{
    /// <summary>Creates a client. Null credentials select the AWS SDK's default chain.</summary>
    public static IAmazonS3 Create(
        S3ArtifactOptions options,
        AWSCredentials? credentials,
        TimeProvider time
    )
    {
        var config = Configure(options, time);
        return credentials is null
            ? new AmazonS3Client(config)
            : new AmazonS3Client(credentials, config);
    }

    /// <summary>Recognizes a directory bucket (S3 Express One Zone), or its access point, by the suffix that Amazon reserves.</summary>
    public static bool IsDirectoryBucket(string? name) =>
        name is not null
        && (
            name.EndsWith("--x-s3", StringComparison.Ordinal)
            || name.EndsWith("--xa-s3", StringComparison.Ordinal)
        );

    public static AmazonS3Config Configure(S3ArtifactOptions options, TimeProvider time)
    {
        var config = new AmazonS3Config
        {
            // Many servers do not support checksum trailers. Reads are verified by SHA-256 anyway.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            HttpClientFactory = new S3HttpClientFactory(
                TimeSpan.FromSeconds(options.IdleTimeoutSeconds),
                time
            ),
        };
        if (options.Endpoint is { } endpoint)
        {
            config.ServiceURL = endpoint.ToString();
            config.AuthenticationRegion = options.Region;
            config.ForcePathStyle = true;

            // The SDK opens a directory bucket's session only on Amazon's own hosts.
            config.DisableS3ExpressSessionAuth = true;
        }
        else
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(options.Region);
        }
        return config;
    }
}
