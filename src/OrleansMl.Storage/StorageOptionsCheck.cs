using Microsoft.Data.Sqlite;
using Npgsql;
using OrleansMl.Core.Documents;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage;

internal static class StorageOptionsCheck
{
    private const int MinSecretLength = 16;

    public static IEnumerable<string> Errors(StorageOptions options) =>
        [
            .. OfDatabase(options.Database),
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
                return string.IsNullOrEmpty(postgres.Host) ? "it has no Host." : null;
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

    private static IEnumerable<string> OfArtifacts(StorageOptions options)
    {
        const string Key = "Storage:Artifacts";
        var artifacts = options.Artifacts;
        if (!Enum.IsDefined(artifacts.Kind))
            yield return $"{Key}:Kind is {artifacts.Kind}: expected Local, PostgreSql or S3.";
        if (artifacts.Kind == ArtifactKind.Local && string.IsNullOrWhiteSpace(artifacts.Path))
            yield return $"{Key}:Path is empty: expected a folder.";
        if (artifacts.Kind != ArtifactKind.Local)
        {
            if (string.IsNullOrWhiteSpace(artifacts.CachePath))
                yield return $"{Key}:CachePath is empty: expected a folder.";
            if (artifacts.CacheBytes < 1 << 20)
                yield return $"{Key}:CacheBytes is {artifacts.CacheBytes}: expected at least 1048576.";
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
        if (artifacts.Peers.Secret.Length is > 0 and < MinSecretLength)
            yield return $"{Key}:Peers:Secret has {artifacts.Peers.Secret.Length} characters: expected at least {MinSecretLength}. You can also leave the secret unset.";
    }
}
