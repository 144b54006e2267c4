using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// An S3 bucket. Credentials come from the AWS SDK's usual sources (AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile, or the
/// machine's role), never from configuration files.
/// </summary>
public sealed class S3ArtifactOptions
{
    /// <summary>The name of the S3 bucket, which must already exist. No default.</summary>
    public string Bucket { get; set; } = "";

    /// <summary>The prefix of object keys, so that a bucket can be shared. Default <c>oml/</c>.</summary>
    public string Prefix { get; set; } = "oml/";

    /// <summary>The address of an S3-compatible server. Default: Amazon's endpoint for the configured <c>Region</c>.</summary>
    public Uri? Endpoint { get; set; }

    /// <summary>The AWS region of the bucket. Default <c>us-east-1</c>, which S3-compatible servers accept.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>
    /// Part size in MiB for multipart uploads of larger artifacts. Default 16, at least 5 (the S3 minimum). Larger parts need fewer
    /// requests, but more data must be resent after a failure.
    /// </summary>
    [Range(5, 1_024)]
    public int PartMebibytes { get; set; } = 16;

    /// <summary>
    /// Seconds without data after which a call to S3 is aborted. An aborted call is retried at most twice, unless the environment variable
    /// <c>AWS_MAX_ATTEMPTS</c> sets another limit. A retried download resumes where it stopped. Default 20.
    /// </summary>
    [Range(1, 600)]
    public int IdleTimeoutSeconds { get; set; } = 20;
}
