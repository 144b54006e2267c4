using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;

namespace OrleansMl.Connectors.Sql;

/// <summary>Opens database connections, and turns the drivers' exceptions into errors without secrets or addresses.</summary>
internal sealed partial class SqlConnections(IDatabaseTokens tokens, ILogger<SqlConnections> logger)
{
    private const int MaxMessageLength = 1_000;

    /// <summary>Opens a session in UTC. Sessions are not pooled, because a user's query can change their settings.</summary>
    public async Task<DbConnection> OpenAsync(
        ResolvedConnection connection,
        CancellationToken cancellationToken
    )
    {
        var dialect = SqlDialect.Of(connection.Type);
        var session = Create(
            dialect,
            connection,
            await GetTokenAsync(connection, cancellationToken)
        );
        try
        {
            await dialect.OpenAsync(session, cancellationToken);
            return session;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            await session.DisposeAsync();
            cancellationToken.ThrowIfCancellationRequested();
            var failure = Fail(connection, DescribeOpenFailure(dialect, error), error);
            throw AllowRetry(dialect, error, failure);
        }
    }

    /// <summary>Returns the exception to throw for a failed command. It has no inner exception, because tasks log those.</summary>
    public Exception Translate(ResolvedConnection connection, Exception error)
    {
        var dialect = SqlDialect.Of(connection.Type);

        // Not redacted: servers quote the query, so masking the password would confirm a user's guess.
        Exception failure = dialect.GetQueryError(error) is { } message
            ? new InvalidInputException(
                $"Connection '{connection}': the database reported: {message[..Math.Min(message.Length, MaxMessageLength)]}"
            )
            : Fail(connection, "the server closed the connection or stopped responding", error);
        return AllowRetry(dialect, error, failure);
    }

    private static Exception AllowRetry(SqlDialect dialect, Exception error, Exception failure) =>
        dialect.IsTransient(error) ? new UnavailableException(failure.Message) : failure;

    private async Task<string?> GetTokenAsync(
        ResolvedConnection connection,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return connection.Options.Entra.Credential is null
                ? null
                : await tokens.GetAsync(connection, cancellationToken);
        }
        catch (AccessTokenException error)
        {
            throw Fail(connection, "its Entra identity got no token", error);
        }
    }

    private static DbConnection Create(
        SqlDialect dialect,
        ResolvedConnection connection,
        string? token
    )
    {
        try
        {
            if (token is not null)
                return dialect.CreateWithToken(connection.Options.ConnectionString!, token);

            return connection.Options.ConnectionString is { Length: > 0 } settings
                ? dialect.Create(settings, connection.RevealSecret())
                : dialect.Create(connection.RevealSecret()!, password: null);
        }
        catch (Exception error)
            when (error
                    is ArgumentException
                        or FormatException
                        or OverflowException
                        or InvalidOperationException
                        or NotSupportedException
            )
        {
            throw Malformed(connection);
        }
    }

    // The driver's message quotes the string, so it is not even logged.
    private static ConflictException Malformed(ResolvedConnection connection) =>
        new(
            $"Connection '{connection}' cannot be used: its connection string is not valid for {connection.Type}. Ask an administrator to correct it."
        );

    private static string DescribeOpenFailure(SqlDialect dialect, Exception error) =>
        error.GetBaseException() switch
        {
            _ when dialect.IsLoginFailure(error) =>
                "the server rejected the user name, password or database name",
            _ when dialect.IsTransient(error) => "the database is temporarily unavailable",
            AuthenticationException => "the TLS handshake failed",
            SocketException or TimeoutException => "the server cannot be reached",
            _ => "the silo could not connect to the server",
        };

    // Not an UnavailableException, which clients would retry for minutes before they show it.
    private ConflictException Fail(ResolvedConnection connection, string reason, Exception error)
    {
        LogFailure(
            connection.Name,
            connection.Redact($"{error.Message} {error.InnerException?.Message}")
        );
        return new ConflictException(
            $"Connection '{connection}' failed: {reason}. The silo's log has the details."
        );
    }

    [LoggerMessage(LogLevel.Warning, "Connection {Name} failed: {Detail}")]
    private partial void LogFailure(string name, string detail);
}
