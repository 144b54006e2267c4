using Microsoft.Data.Sqlite;
using Npgsql;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Blobs;
using OrleansMl.Storage.Entra;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage;

internal static class StorageOptionsCheck
{
    private const int MinSecretLength = 16;

    public static IEnumerable<string> Errors(StorageOptions options) =>
        [
            .. options.Clients.DataSource is null ? OfDatabase(options.Database) : [],
            .. OfEntra(options),
            .. DeclaredRanges.Problems(options.Database, "Storage:Database:"),
            .. OfArtifacts(options),
            .. DeclaredRanges.Problems(options.Artifacts.Peers, "Storage:Artifacts:Peers:"),
            .. DeclaredRanges.Problems(options.Artifacts.Collector, "Storage:Artifacts:Collector:"),
            .. DeclaredRanges.Problems(options.Federated, "Storage:Federated:"),
            .. DeclaredRanges.Problems(options.Tracking, "Storage:Tracking:"),
            .. OfArtifactRoot(options.Tracking.DefaultArtifactRoot),
        ];

    private static IEnumerable<string> OfArtifactRoot(string root)
    {
        var isValid =
            Uri.TryCreate(root, UriKind.Absolute, out var uri)
            && uri is { Query: "", Fragment: "", Scheme: not ("mlflow-artifacts" or "runs") };
        if (root.Length > 0 && !isValid)
            yield return $"Storage:Tracking:DefaultArtifactRoot is '{root}': expected a storage URI such as s3://bucket/path, without a query string. You can also leave the option unset.";
    }

    private static IEnumerable<string> OfDatabase(DatabaseOptions database)
    {
        const string Key = "Storage:Database:ConnectionString";
        if (!Enum.IsDefined(database.Provider))
            yield return $"Storage:Database:Provider is {database.Provider}: expected Sqlite or PostgreSql.";
        else if (string.IsNullOrWhiteSpace(database.ConnectionString))
            yield return $"{Key} is empty: expected "
                + (
                    database.Provider == DatabaseProvider.Sqlite
                        ? "'Data Source=FILE'."
                        : "'Host=…;Port=5432;Database=…;Username=…'."
                );
        else if (ConnectionStringError(database) is { } error)
            yield return $"{Key} is invalid: {error}";
    }

    private static string? ConnectionStringError(DatabaseOptions database)
    {
        try
        {
            if (database.Provider == DatabaseProvider.PostgreSql)
            {
                var postgres = new NpgsqlConnectionStringBuilder(database.ConnectionString);
                return postgres switch
                {
                    { Host: null or "" } => "it has no Host.",
                    not { Username: [_, ..], Password: null, Passfile: null }
                        when database.UseEntra =>
                        "with UseEntra, it needs the identity's role as Username, and no password.",
                    _ => null,
                };
            }
            var sqlite = new SqliteConnectionStringBuilder(database.ConnectionString);
            return sqlite.DataSource is "" or ":memory:" || sqlite.Mode == SqliteOpenMode.Memory
                ? "an in-memory database would lose all state when the process exits. Use 'Data Source=FILE'."
                : null;
        }
        catch (ArgumentException e)
        {
            return e.Message;
        }
    }

    private static IEnumerable<string> OfEntra(StorageOptions options)
    {
        foreach (var problem in options.Entra.FindProblems(isConnection: false))
            yield return $"Storage:Entra:{problem}";

        var database = options.Database;
        var clients = options.Clients;
        if (database.UseEntra && database.Provider != DatabaseProvider.PostgreSql)
            yield return $"Storage:Database:UseEntra is true but Storage:Database:Provider is {database.Provider}: expected PostgreSql.";
        if (database.UseEntra && clients.DataSource is not null)
            yield return "Storage:Database:UseEntra is true, but the application's data source signs in itself. Remove the setting.";
        if (clients.Credential is not null)
            yield break;

        var needsIdentity =
            database.UseEntra
            || options.Artifacts is { Kind: ArtifactKind.AzureBlob, AzureBlob.Endpoint: not null }
                && clients.BlobService is null;
        if (needsIdentity && options.Entra.Credential is null)
            yield return "Storage:Entra:Credential is not set: expected ManagedIdentity, WorkloadIdentity, ClientSecret or Default, because Storage:Database:UseEntra or Storage:Artifacts:AzureBlob:Endpoint is set.";
        if (
            options.Entra.Credential is EntraCredential.ClientSecret
            && string.IsNullOrEmpty(
                Environment.GetEnvironmentVariable(EntraIdentities.SecretVariable)
            )
        )
            yield return $"Storage:Entra:Credential is ClientSecret: expected the secret in the environment variable {EntraIdentities.SecretVariable}.";
    }

    // No message quotes the address or the connection string, which can hold a secret.
    private static IEnumerable<string> OfContainer(
        BlobArtifactOptions blobs,
        StorageClients clients
    )
    {
        const string Key = "Storage:Artifacts:AzureBlob";
        if (string.IsNullOrWhiteSpace(blobs.Container))
            yield return $"{Key}:Container is empty: expected the name of an existing container.";
        foreach (var problem in DeclaredRanges.Problems(blobs, $"{Key}:"))
            yield return problem;
        if (clients.BlobService is not null)
            yield break;

        if (blobs.Endpoint is null == (blobs.ConnectionString.Length == 0))
            yield return $"{Key}: expected either Endpoint or ConnectionString, got {(blobs.Endpoint is null ? "neither" : "both")}.";
        else if (
            blobs.Endpoint is not (null or { IsAbsoluteUri: true, Scheme: "https", Query: "" })
        )
            yield return $"{Key}:Endpoint is invalid: expected the storage account's https address, without a signature.";
        else if (
            blobs.Endpoint is null
            && !Integration.Azure.Use(() => BlobClients.IsValid(blobs.ConnectionString))
        )
            yield return $"{Key}:ConnectionString is invalid: expected 'AccountName=…;AccountKey=…' or 'BlobEndpoint=…;SharedAccessSignature=…'.";
    }

    private static IEnumerable<string> OfArtifacts(StorageOptions options)
    {
        const string Key = "Storage:Artifacts";
        var artifacts = options.Artifacts;
        if (!Enum.IsDefined(artifacts.Kind))
            yield return $"{Key}:Kind is {artifacts.Kind}: expected Local, PostgreSql, S3 or AzureBlob.";
        if (artifacts.Kind == ArtifactKind.Local && string.IsNullOrWhiteSpace(artifacts.Path))
            yield return $"{Key}:Path is empty: expected a folder.";
        if (artifacts.Kind != ArtifactKind.Local)
        {
            if (string.IsNullOrWhiteSpace(artifacts.CachePath))
                yield return $"{Key}:CachePath is empty: expected a folder.";
            if (artifacts.CacheBytes < 1 << 20)
                yield return Invariant(
                    $"{Key}:CacheBytes is {artifacts.CacheBytes}: expected at least 1048576."
                );
        }
        if (
            artifacts.Kind == ArtifactKind.PostgreSql
            && options.Database.Provider != DatabaseProvider.PostgreSql
        )
            yield return $"{Key}:Kind is PostgreSql but Storage:Database:Provider is {options.Database.Provider}: expected PostgreSql for both.";
        if (artifacts.Kind == ArtifactKind.S3)
        {
            if (string.IsNullOrWhiteSpace(artifacts.S3.Bucket))
                yield return $"{Key}:S3:Bucket is empty: expected the name of an existing bucket.";
            foreach (var problem in DeclaredRanges.Problems(artifacts.S3, $"{Key}:S3:"))
                yield return problem;
            if (artifacts.S3.Endpoint is { IsAbsoluteUri: false })
                yield return $"{Key}:S3:Endpoint is '{artifacts.S3.Endpoint}': expected an absolute http or https address.";
        }
        if (artifacts.Kind == ArtifactKind.AzureBlob)
        {
            foreach (var problem in OfContainer(artifacts.AzureBlob, options.Clients))
                yield return problem;
        }
        if (artifacts.Peers.Secret.Length is > 0 and < MinSecretLength)
            yield return $"{Key}:Peers:Secret has {artifacts.Peers.Secret.Length} characters: expected at least {MinSecretLength}. You can also leave the secret unset.";
    }
}
