using System.Net;
using Amazon.Runtime;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Creates S3 HTTP clients with an idle timeout. By default the AWS SDK waits for hours.</summary>
internal sealed class S3HttpClientFactory(TimeSpan limit, TimeProvider time) : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
        new(
            new IdleTimeoutHandler(
                new SocketsHttpHandler
                {
                    // S3 uses redirects to indicate a bucket's region, and the SDK handles them.
                    AllowAutoRedirect = false,
                    AutomaticDecompression = DecompressionMethods.None,
                    ConnectTimeout = limit,
                    // Recycle connections to pick up DNS changes.
                    PooledConnectionLifetime = TimeSpan.FromMinutes(5),
                },
                limit,
                time
            )
        )
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
}
