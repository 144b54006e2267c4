using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Connections;

/// <summary>
/// Connections come only from the silo's configuration. If a request could define one, its caller could send any secret of the silo to a
/// server of their own.
/// </summary>
public sealed partial class ConfiguredConnections(
    IOptions<SourceOptions> options,
    IProjects projects,
    IConfiguration configuration,
    ILogger<ConfiguredConnections> logger
) : IConnections
{
    private readonly ConnectionsFile _file = new(options.Value.File, logger);

    public IReadOnlyList<ConnectionSummary> List() => [.. ListAll().Select(each => each.Summary)];

    public ConnectionSummary Require(string user, string name, bool forWriting = false) =>
        Find(user, name, forWriting).Summary;

    public async Task<ResolvedConnection> ResolveAsync(
        string user,
        string name,
        bool forWriting,
        CancellationToken cancellationToken
    )
    {
        var settings = Find(user, name, forWriting).Options;
        if (settings.Secret is not { } reference)
            return new ResolvedConnection(name, settings, secret: null);

        if (await ReadSecretAsync(reference, cancellationToken) is { Length: > 0 } secret)
            return new ResolvedConnection(name, settings, secret);

        LogMissingSecret(name, reference);
        throw new ConflictException(
            $"Connection '{name}' cannot be used: its secret is missing, empty or unreadable on this silo. Ask an administrator to check the silo's log."
        );
    }

    // The name of a missing project's connection would belong to the default project.
    private IEnumerable<(ConnectionSummary Summary, ConnectionOptions Options)> ListAll() =>
        _file
            .Read()
            .ListConnections()
            .UnionBy(options.Value.ListConnections(), each => (each.Project, each.Name))
            .Where(each => projects.Exists(each.Project))
            .Select(each =>
                (
                    Summary: new ConnectionSummary
                    {
                        Name = projects.Qualify(each.Project, each.Name),
                        Project = each.Project,
                        Type = each.Options.Type!.Value,
                        AllowWrites = each.Options.AllowWrites,
                        Description = each.Options.Description,
                    },
                    each.Options
                )
            )
            .OrderBy(each => each.Summary.Name, StringComparer.Ordinal);

    private (ConnectionSummary Summary, ConnectionOptions Options) Find(
        string user,
        string name,
        bool forWriting
    )
    {
        var project = projects.OwnerOf(user);
        var own = ListAll().Where(each => each.Summary.Project == project).ToList();
        var index = own.FindIndex(each => each.Summary.Name == name);
        if (index < 0)
            throw new NotFoundException(
                $"Project '{project}' has no connection '{name}'. "
                    + (
                        own.Count > 0
                            ? $"Its connections are: {string.Join(", ", own.Select(each => each.Summary.Name))}."
                            : $"An administrator defines connections in the silos' configuration, under {SourceOptions.Section}."
                    )
                    + (
                        _file.IsFaulty
                            ? " The connections file could not be loaded; the silo's log says why."
                            : ""
                    )
            );

        if (forWriting && !own[index].Options.AllowWrites)
            throw new AccessRefusedException(
                $"Connection '{name}' is read-only. Ask an administrator for a connection with {nameof(ConnectionOptions.AllowWrites)}."
            );

        return own[index];
    }

    private async Task<string?> ReadSecretAsync(
        string reference,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return reference.Split(':', 2) switch
            {
                ["env", var variable] => Environment.GetEnvironmentVariable(variable),
                ["file", var path] => (
                    await File.ReadAllTextAsync(path, cancellationToken)
                ).TrimEnd('\r', '\n'),
                ["config", var key] => configuration[key],
                _ => null,
            };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The secret of connection {Name} cannot be read from {Reference}."
    )]
    private partial void LogMissingSecret(string name, string reference);
}
