using System.Data.Common;
using OrleansMl.Contracts.Connections;

namespace OrleansMl.Core.Connections;

/// <summary>The address of a database or bucket, and a reference to its secret.</summary>
public sealed class ConnectionOptions
{
    private const int MaxTimeoutSeconds = 86_400;

    /// <summary>The kind of server; <c>MySql</c> includes MariaDB. No default.</summary>
    public ConnectionType? Type { get; set; }

    /// <summary>
    /// A database's ADO.NET connection string, without the password. Default: <c>Secret</c> refers to the entire connection string.
    /// </summary>
    public string? ConnectionString { get; set; }

    /// <summary>
    /// Where to read the password, the secret access key, the storage account's connection string or the Entra client secret at each use:
    /// <c>env:VARIABLE</c>, <c>file:PATH</c>, or <c>config:KEY</c> in your own host. Default: none.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>Whether scoring jobs may write their results through this connection. Default false.</summary>
    public bool AllowWrites { get; set; }

    /// <summary>A note that the project's users see. Default: none.</summary>
    public string Description { get; set; } = "";

    /// <summary>Maximum seconds for which one import may read from a database. Default 3,600.</summary>
    public int TimeoutSeconds { get; set; } = 3_600;

    /// <summary>The name of the S3 bucket. No default.</summary>
    public string? Bucket { get; set; }

    /// <summary>The name of the container in Azure Blob Storage. No default.</summary>
    public string? Container { get; set; }

    /// <summary>The folder of the bucket or container to which users are confined. Default: all of it.</summary>
    public string Prefix { get; set; } = "";

    /// <summary>The address of an S3-compatible server, or of the storage account that an Entra identity reaches. Default for S3: Amazon's endpoint for <c>Region</c>.</summary>
    public Uri? Endpoint { get; set; }

    /// <summary>The AWS region of the bucket. Default <c>us-east-1</c>.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>The access key ID for the bucket. The silo's own AWS credentials are never used. No default.</summary>
    public string? AccessKeyId { get; set; }

    /// <summary>The Microsoft Entra identity that signs in to a database or to Blob Storage.</summary>
    public EntraOptions Entra { get; set; } = new();

    // No message quotes a string, which could be a misplaced secret.
    internal IEnumerable<string> FindProblems()
    {
        if (
            Secret is not null
            && Secret.Split(':', 2) is not ["env" or "file" or "config", [_, ..]]
        )
            yield return $"{nameof(Secret)}: expected a reference (env:VARIABLE, file:PATH or config:KEY), not the secret itself.";

        if (TimeoutSeconds is < 1 or > MaxTimeoutSeconds)
            yield return $"{nameof(TimeoutSeconds)}: expected 1 to {MaxTimeoutSeconds}, got {TimeoutSeconds}.";

        foreach (var each in Entra.FindProblems(isConnection: true))
            yield return $"{nameof(Entra)}:{each}";

        if (
            Entra.Credential is { } credential
            && (credential is EntraCredential.ClientSecret) == (Secret is null)
        )
            yield return Secret is null
                ? $"{nameof(Secret)}: expected a reference to the client secret, got none."
                : $"{nameof(Secret)}: does not apply to the Entra credential {credential}.";

        var problem = Type switch
        {
            null =>
                $"{nameof(Type)}: expected one of {string.Join(", ", Enum.GetNames<ConnectionType>())}, got none.",
            ConnectionType.S3 => FindBucketProblem(),
            ConnectionType.AzureBlob => FindContainerProblem(),
            _ => FindDatabaseProblem(),
        };
        if (problem is not null)
            yield return problem;
    }

    private string? FindBucketProblem()
    {
        if (ConnectionString is not null)
            return $"{nameof(ConnectionString)}: does not apply to S3.";

        if (Container is not null || Entra != new EntraOptions())
            return $"{nameof(Type)}: {nameof(Container)} and {nameof(Entra)} do not apply to S3.";

        return string.IsNullOrEmpty(Bucket) || string.IsNullOrEmpty(AccessKeyId) || Secret is null
            ? $"{nameof(Type)}: S3 requires {nameof(Bucket)}, {nameof(AccessKeyId)} and {nameof(Secret)}."
            : null;
    }

    private string? FindContainerProblem()
    {
        if (this is not { ConnectionString: null, Bucket: null, AccessKeyId: null })
            return $"{nameof(Type)}: {nameof(ConnectionString)}, {nameof(Bucket)} and {nameof(AccessKeyId)} do not apply to AzureBlob.";

        if (
            string.IsNullOrEmpty(Container)
            || (
                Entra.Credential is null ? Secret is null || Endpoint is not null : Endpoint is null
            )
        )
            return $"{nameof(Type)}: AzureBlob requires {nameof(Container)}, and either {nameof(Endpoint)} with {nameof(Entra)}:{nameof(Entra.Credential)}, or a {nameof(Secret)} that refers to the storage account's connection string.";

        return Endpoint is null or { IsAbsoluteUri: true, Scheme: "https", Query: "", UserInfo: "" }
            ? null
            : $"{nameof(Endpoint)}: expected the storage account's https address, without a signature.";
    }

    private string? FindDatabaseProblem()
    {
        if (
            this
            is not { Bucket: null, Container: null, Endpoint: null, AccessKeyId: null, Prefix: "" }
        )
            return $"{nameof(Type)}: {nameof(Bucket)}, {nameof(Container)}, {nameof(Prefix)}, {nameof(Endpoint)} and {nameof(AccessKeyId)} apply only to S3 and AzureBlob.";

        if (string.IsNullOrEmpty(ConnectionString) && Entra.Credential is not null)
            return $"{nameof(ConnectionString)}: expected a connection string for the Entra identity, got none.";

        if (string.IsNullOrEmpty(ConnectionString))
            return Secret is null
                ? $"{nameof(ConnectionString)}: expected a connection string, or a {nameof(Secret)} that refers to one."
                : null;

        try
        {
            var settings = new DbConnectionStringBuilder { ConnectionString = ConnectionString };
            return
                settings.ContainsKey("password")
                || settings.ContainsKey("pwd")
                || settings.ContainsKey("psw")
                ? $"{nameof(ConnectionString)}: must not contain the password. Refer to it with {nameof(Secret)}."
                : null;
        }
        catch (ArgumentException)
        {
            return $"{nameof(ConnectionString)}: expected the form Host=db;Database=shop;Username=reader.";
        }
    }
}
