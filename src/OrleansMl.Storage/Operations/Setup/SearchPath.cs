using System.Data.Common;
using System.Text.RegularExpressions;
using Npgsql;
using OrleansMl.Contracts;

namespace OrleansMl.Storage.Operations.Setup;

/// <summary>
/// Checks that a session uses the configured <c>search_path</c>. A pooler may drop that startup parameter, and the silo would then find
/// an empty schema or another cluster's. Setting it later is no remedy: on a shared session, it would reach the pooler's other clients.
/// </summary>
internal sealed partial class SearchPath(string path, NpgsqlConnectionStringBuilder settings)
{
    /// <summary>Returns null if the connection string leaves the path to the server.</summary>
    public static SearchPath? Of(NpgsqlConnectionStringBuilder settings)
    {
        var path = settings.SearchPath
            ?? Option().Match(settings.Options ?? "").Groups["path"].Value;
        return path.Length == 0 ? null : new(path, settings);
    }

    /// <summary>Whether a pooler rejected a connection because of the parameter, as PgBouncer does by default.</summary>
    public static bool IsRejected(PostgresException error) =>
        error.SqlState == PostgresErrorCodes.ProtocolViolation
        && error.MessageText.Contains("search_path", StringComparison.Ordinal);

    /// <summary>Explains an error for which <see cref="IsRejected"/> holds.</summary>
    public static UnavailableException DescribeRejection(
        string location,
        PostgresException error
    ) =>
        new(
            $"The connection pooler at {location} rejects the startup parameter search_path, which selects this silo's schema. Give OrleansMl a role of its own, make the schema its default with 'ALTER ROLE … SET search_path', and add search_path to PgBouncer's ignore_startup_parameters.",
            error
        );

    /// <summary>Creates a command that returns the session's schema and the configured one, which is null until it exists.</summary>
    public DbCommand CreateQuery(DbConnection connection) =>
        connection.CreateCommand(
            "SELECT current_schema(), set_config('search_path', @path, true), current_schema()",
            ("path", path)
        );

    /// <summary>Checks the result of <see cref="CreateQuery"/>.</summary>
    /// <param name="mustExist">False before the migrations, which create the schema.</param>
    /// <exception cref="UnavailableException">The session uses another schema.</exception>
    public void Require(DbDataReader result, bool mustExist)
    {
        result.Read();
        var actual = result.GetValue(0) as string;
        var expected = result.GetValue(2) as string;
        if (actual == expected || (expected is null && !mustExist))
            return;

        throw new UnavailableException(
            $"The database {settings.Host}/{settings.Database} gave this silo the schema '{actual}', but expected the search path {path}. A connection pooler probably ignores that parameter, as PgBouncer does with ignore_startup_parameters. "
                + $"Give OrleansMl a role of its own, run 'ALTER ROLE {settings.Username} SET search_path = {path}', and let the pooler reconnect. If this cluster's tables already are in '{actual}', set Storage:Database:Schema to that name instead."
        );
    }

    [GeneratedRegex(@"search_path=(?<path>[^\s\\]+)(\s|$)", RegexOptions.ExplicitCapture)]
    private static partial Regex Option();
}
