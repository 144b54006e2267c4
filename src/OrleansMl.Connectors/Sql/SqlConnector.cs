using OrleansMl.Contracts.Connections;
using OrleansMl.Core.Connections;

namespace OrleansMl.Connectors.Sql;

internal sealed class SqlConnector(SqlConnections connections, TimeProvider time) : IConnector
{
    public bool Supports(ConnectionType type) =>
        type is ConnectionType.PostgreSql or ConnectionType.MySql or ConnectionType.SqlServer;

    public async Task TestAsync(ResolvedConnection connection, CancellationToken cancellationToken)
    {
        await using var session = await connections.OpenAsync(connection, cancellationToken);
    }

    public async Task<ISourceContent> OpenAsync(
        SourceRequest request,
        CancellationToken cancellationToken
    )
    {
        var session = await connections.OpenAsync(request.Connection, cancellationToken);
        var query = new SqlQuery(request, session, connections, time);
        try
        {
            await query.BeginAsync(cancellationToken);
            return new QueryContent(query, request);
        }
        catch
        {
            await query.DisposeAsync();
            throw;
        }
    }
}
