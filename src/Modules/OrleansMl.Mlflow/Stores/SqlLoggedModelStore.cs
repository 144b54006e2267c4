using OrleansMl.Contracts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Mlflow.Stores;

/// <inheritdoc/>
internal sealed class SqlLoggedModelStore(Database database) : ILoggedModelStore
{
    private const string ById = "SELECT document FROM oml_logged_model WHERE id = @id";

    public Task AddAsync(LoggedModel model, CancellationToken cancellationToken) =>
        database.RunAsync(
            "add a logged model",
            "INSERT INTO oml_logged_model (id, experiment_id, document) VALUES (@id, @experiment, @document) ON CONFLICT DO NOTHING",
            cancellationToken,
            ("id", model.Id),
            ("experiment", model.ExperimentId),
            ("document", DatabaseText.Json(model))
        );

    public async Task<LoggedModel?> FindAsync(string id, CancellationToken cancellationToken) =>
        await database.ScalarAsync(
            "read a logged model",
            ById,
            cancellationToken,
            ("id", DatabaseText.Fit(id, 100))
        )
            is string json
            ? DatabaseText.Parse<LoggedModel>(json)
            : null;

    public async Task<IReadOnlyList<LoggedModel>> ListAsync(
        long experimentId,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list logged models",
            "SELECT document FROM oml_logged_model WHERE experiment_id = @experiment",
            row => DatabaseText.Parse<LoggedModel>(row.GetString(0)),
            cancellationToken,
            ("experiment", experimentId)
        );

    public Task DeleteAsync(long experimentId, CancellationToken cancellationToken) =>
        database.RunAsync(
            "delete logged models",
            "DELETE FROM oml_logged_model WHERE experiment_id = @experiment",
            cancellationToken,
            ("experiment", experimentId)
        );

    public Task<LoggedModel> UpdateAsync(
        string id,
        Func<LoggedModel, LoggedModel> change,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "update a logged model",
            async (connection, token) =>
            {
                var json =
                    await connection.ScalarAsync(database.LockRow(ById), token, ("id", id))
                        as string
                    ?? throw new NotFoundException($"Logged model '{id}' was not found.");

                var changed = change(DatabaseText.Parse<LoggedModel>(json));
                await connection.RunAsync(
                    "UPDATE oml_logged_model SET document = @document WHERE id = @id",
                    token,
                    ("id", id),
                    ("document", DatabaseText.Json(changed))
                );
                return changed;
            },
            cancellationToken
        );
}
