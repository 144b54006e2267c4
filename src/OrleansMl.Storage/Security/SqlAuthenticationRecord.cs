using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Security;

/// <inheritdoc/>
internal sealed class SqlAuthenticationRecord(Database database) : IAuthenticationRecord
{
    public async Task<bool> IsRequiredAsync(CancellationToken cancellationToken)
    {
        var rows = await database.QueryAsync(
            "read whether authentication is required",
            "SELECT required FROM oml_authentication",
            row => row.GetInt64(0),
            cancellationToken
        );
        return rows.Count > 0;
    }

    public Task SetAsync(bool isRequired, CancellationToken cancellationToken) =>
        database.RunAsync(
            "record whether authentication is required",
            isRequired
                ? "INSERT INTO oml_authentication (required) VALUES (1) ON CONFLICT DO NOTHING"
                : "DELETE FROM oml_authentication",
            cancellationToken
        );
}
