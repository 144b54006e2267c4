using System.Data.Common;
using System.Net.Security;
using Npgsql;
using OrleansMl.Core.Connections;

namespace OrleansMl.Storage.Operations;

/// <summary>How every session of the cluster's PostgreSQL signs in, whether it is pooled or not.</summary>
internal sealed class PostgreSqlLogin(string connectionString)
{
    private Func<CancellationToken, Task<string?>>? _getPassword;
    private Action<SslClientAuthenticationOptions>? _configureTls;

    public string ConnectionString => connectionString;

    /// <summary>Signs in as configured. Whoever receives a token can use it elsewhere, so its SSL mode defaults to verifying the server.</summary>
    public static PostgreSqlLogin From(
        DatabaseOptions options,
        Func<CancellationToken, Task<string>> getToken
    ) =>
        options.UseEntra
            ? new($"SSL Mode=VerifyFull;{options.ConnectionString}")
            {
                _getPassword = async cancellationToken => await getToken(cancellationToken),
            }
            : new(options.ConnectionString);

    /// <summary>
    /// Signs in as a host's data source does. Its pool cannot be shared, because our sessions have their own search path, timeouts and
    /// fencing tag.
    /// </summary>
    public static PostgreSqlLogin Like(NpgsqlDataSource source)
    {
        var settings = new DbConnectionStringBuilder { ConnectionString = source.ConnectionString };
        settings.Remove("Password");
        settings.Remove("Multiplexing");

        using var connection = source.CreateConnection();
        using var clone = connection.CloneWith("Host=unopened;Pooling=false;Password=unused");
        return new(settings.ConnectionString)
        {
            _configureTls = clone.SslClientAuthenticationOptionsCallback,
            _getPassword = settings.ContainsKey("Passfile")
                ? null
                : cancellationToken => ReadPasswordAsync(source, cancellationToken),
        };
    }

    /// <summary>Returns an error's message. Npgsql's own does not say why a password provider failed.</summary>
    public static string Describe(Exception error) =>
        (error.InnerException as AccessTokenException ?? error).Message;

    public NpgsqlDataSourceBuilder CreateBuilder(NpgsqlConnectionStringBuilder settings)
    {
        var builder = new NpgsqlDataSourceBuilder(settings.ConnectionString);
        if (_configureTls is not null)
            builder.UseSslClientAuthenticationOptionsCallback(_configureTls);

        // Without a password, Npgsql tries its environment variables and password file.
        if (_getPassword is { } getPassword)
            builder.UsePasswordProvider(
                _ => Task.Run(() => getPassword(CancellationToken.None)).GetAwaiter().GetResult()!,
                async (_, cancellationToken) => (await getPassword(cancellationToken))!
            );
        return builder;
    }

    // Cloning is Npgsql's only public way to a data source's current password.
    private static async Task<string?> ReadPasswordAsync(
        NpgsqlDataSource source,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var connection = source.CreateConnection();
            await using var clone = await connection.CloneWithAsync(
                "Host=unopened;Pooling=false",
                cancellationToken
            );
            return new NpgsqlConnectionStringBuilder(clone.ConnectionString).Password;
        }
        catch (NpgsqlException error)
        {
            throw new AccessTokenException(
                $"The password provider of the application's data source failed: {(error.InnerException ?? error).Message}",
                error
            );
        }
    }
}
