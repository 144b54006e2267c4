using Azure;
using Azure.Core;
using Azure.Identity;
using Azure.Storage.Blobs;

namespace OrleansMl.Storage.Artifacts.Blobs;

/// <summary>Creates clients of Blob Storage and interprets their exceptions.</summary>
internal static class BlobClients
{
    public const string Role = "Storage Blob Data Contributor";

    private const int Retries = 2;

    public static BlobServiceClient Create(Uri endpoint, TokenCredential credential, int seconds) =>
        new(endpoint, credential, Configure(seconds));

    /// <summary>Returns null if the connection string is malformed. The library's message could quote it.</summary>
    public static BlobServiceClient? TryCreate(string connectionString, int seconds)
    {
        try
        {
            return new BlobServiceClient(connectionString, Configure(seconds));
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            return null;
        }
    }

    public static bool IsValid(string connectionString) =>
        TryCreate(connectionString, seconds: 1) is not null;

    public static bool IsServiceError(Exception error) =>
        error is RequestFailedException or AuthenticationFailedException or AggregateException;

    /// <summary>Returns the last attempt's error. After retries, the library throws those of all attempts.</summary>
    public static Exception Unwrap(Exception error) =>
        error is AggregateException { InnerExceptions: [.., var last] } ? last : error;

    private static BlobClientOptions Configure(int seconds) =>
        new() { Retry = { MaxRetries = Retries, NetworkTimeout = TimeSpan.FromSeconds(seconds) } };
}
