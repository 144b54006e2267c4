using OrleansMl.Contracts.Connections;

namespace OrleansMl.Core.Connections;

public static class ConnectionTypeExtensions
{
    /// <summary>Returns whether the server holds objects under keys, instead of tables.</summary>
    public static bool IsBucket(this ConnectionType type) =>
        type is ConnectionType.S3 or ConnectionType.AzureBlob;
}
