using System.Data.Common;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Mlflow.Stores;

/// <inheritdoc/>
internal sealed class SqlRegistryStore(Database database) : IRegistryStore
{
    // The keys of models in the trash begin with '~'.
    private const string Models =
        "SELECT document FROM oml_registered_model WHERE model NOT LIKE '~%'";
    private const string Versions = "SELECT document FROM oml_registered_version";
    private const string OneVersion = "WHERE model = @model AND version = @version";

    public async Task<bool> TryAddAsync(
        RegisteredModelRecord model,
        CancellationToken cancellationToken
    ) =>
        await database.RunAsync(
            "add a registered model",
            "INSERT INTO oml_registered_model (model, name, document) VALUES (@model, @name, @document) ON CONFLICT DO NOTHING",
            cancellationToken,
            Parameters(model)
        ) == 1;

    public async Task<RegisteredModelRecord?> FindByNameAsync(
        string name,
        CancellationToken cancellationToken
    ) =>
        (
            await ReadAsync<RegisteredModelRecord>(
                $"{Models} AND name = @name",
                cancellationToken,
                ("name", name)
            )
        ).SingleOrDefault();

    public async Task<RegisteredModelRecord?> FindAsync(
        string model,
        CancellationToken cancellationToken
    ) =>
        (
            await ReadAsync<RegisteredModelRecord>(
                $"{Models} AND model = @model",
                cancellationToken,
                ("model", model)
            )
        ).SingleOrDefault();

    public async Task<IReadOnlyList<RegisteredModelRecord>> ListAsync(
        CancellationToken cancellationToken
    ) => await ReadAsync<RegisteredModelRecord>(Models, cancellationToken);

    public async Task<RegisteredModelRecord?> UpdateAsync(
        string model,
        Func<RegisteredModelRecord, RegisteredModelRecord> change,
        CancellationToken cancellationToken
    ) =>
        await database.TransactAsync(
            "update a registered model",
            async (connection, token) =>
            {
                var select = database.LockRow($"{Models} AND model = @model");
                if (
                    await connection.ScalarAsync(select, token, ("model", model)) is not string json
                )
                    return null;

                var changed = change(DatabaseText.Parse<RegisteredModelRecord>(json));
                var rows = await connection.RunAsync(
                    """
                    UPDATE oml_registered_model SET name = @name, document = @document
                    WHERE model = @model AND NOT EXISTS (SELECT 1 FROM oml_registered_model WHERE name = @name AND model <> @model)
                    """,
                    token,
                    Parameters(changed)
                );
                return rows == 1 ? changed : null;
            },
            cancellationToken
        );

    public async Task<IReadOnlyList<RegisteredVersionRecord>> ListVersionsAsync(
        IReadOnlyCollection<string> models,
        CancellationToken cancellationToken
    ) =>
        await ReadAsync<RegisteredVersionRecord>(
            $"{Versions} WHERE {database.InJsonArray("model", "@models")}",
            cancellationToken,
            ("models", DatabaseText.Json(models))
        );

    public async Task<RegisteredVersionRecord?> FindVersionAsync(
        string model,
        int version,
        CancellationToken cancellationToken
    ) =>
        (
            await ReadAsync<RegisteredVersionRecord>(
                $"{Versions} {OneVersion}",
                cancellationToken,
                ("model", model),
                ("version", version)
            )
        ).SingleOrDefault();

    public async Task<IReadOnlyList<RegisteredVersionRecord>> UpdateVersionsAsync(
        IReadOnlyList<RegisteredVersionRecord> versions,
        Func<RegisteredVersionRecord, RegisteredVersionRecord> change,
        CancellationToken cancellationToken
    ) =>
        await database.TransactAsync(
            "update registered versions",
            async (connection, token) =>
            {
                // One order for all callers, so that their locks cannot deadlock.
                List<RegisteredVersionRecord> changed = [];
                foreach (var version in versions.OrderBy(each => each.Version))
                    changed.Add(await UpdateVersionAsync(connection, version, change, token));
                return changed;
            },
            cancellationToken
        );

    private static async Task<RegisteredVersionRecord> UpdateVersionAsync(
        DbConnection connection,
        RegisteredVersionRecord initial,
        Func<RegisteredVersionRecord, RegisteredVersionRecord> change,
        CancellationToken cancellationToken
    )
    {
        // The update changes nothing, but locks and returns an existing row.
        var json = await connection.ScalarAsync(
            """
            INSERT INTO oml_registered_version (model, version, document) VALUES (@model, @version, @document)
            ON CONFLICT (model, version) DO UPDATE SET version = excluded.version RETURNING document
            """,
            cancellationToken,
            Parameters(initial)
        );

        var changed = change(DatabaseText.Parse<RegisteredVersionRecord>((string)json!));
        await connection.RunAsync(
            $"UPDATE oml_registered_version SET document = @document {OneVersion}",
            cancellationToken,
            Parameters(changed)
        );
        return changed;
    }

    private Task<List<T>> ReadAsync<T>(
        string sql,
        CancellationToken cancellationToken,
        params (string, object?)[] parameters
    ) =>
        database.QueryAsync(
            "read the registry",
            sql,
            row => DatabaseText.Parse<T>(row.GetString(0)),
            cancellationToken,
            parameters
        );

    private static (string, object?)[] Parameters(RegisteredModelRecord model) =>
        [("model", model.Model), ("name", model.Name), ("document", DatabaseText.Json(model))];

    private static (string, object?)[] Parameters(RegisteredVersionRecord version) =>
        [
            ("model", version.Model),
            ("version", version.Version),
            ("document", DatabaseText.Json(version)),
        ];
}
