using System.CommandLine;
using System.Diagnostics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Cli.Security;

internal static class KeyCommand
{
    private static readonly (string, Func<ApiKeySnapshot, string>)[] Columns =
    [
        ("id", key => key.Id),
        ("name", key => key.Name),
        ("roles", key => Roles(key)),
        ("models", key => string.Join(", ", key.Models)),
        ("created", key => TextFormat.Time(key.CreatedAt)),
        ("expires", key => TextFormat.Time(key.ExpiresAt)),
        ("revoked", key => TextFormat.Time(key.RevokedAt)),
    ];

    public static Command Build() =>
        new Command("key", "Create, list, rotate, limit and revoke API keys.")
        {
            Create(),
            List(),
            Show(),
            Rotate(),
            Revoke(),
            KeyLimitCommands.Limit(),
            KeyLimitCommands.Usage(),
        }.Examples(
            "oml key create shop --role predictor --model 'shop-*' --days 90",
            "oml key rotate 4f7k2m9x --grace-hours 24",
            "oml key limit 4f7k2m9x --requests-per-second 50 --requests-per-month 1000000",
            "oml key revoke 4f7k2m9x"
        );

    private static Command Create()
    {
        var command = new Command("create", "Create a key; its secret is shown only once.");
        var name = command.Argument<string>(
            "NAME",
            "The key's name, shown in histories and the audit log."
        );
        var roles = command.Option<string[]>(
            "--role ROLE",
            "The key's role: reader, predictor, backend, trainer, developer, operator or admin. Use PROJECT:ROLE for a role in a project. You can repeat this option."
        );
        roles.Required = true;
        roles.CompletionSources.Add(
            "reader",
            "predictor",
            "backend",
            "trainer",
            "developer",
            "operator",
            "admin"
        );
        roles.Validators.Add(result =>
        {
            if (
                result.Tokens.FirstOrDefault(token =>
                    !RoleText.TryParse(token.Value, out _, out _)
                ) is
                { } invalid
            )
                result.AddError($"--role: expected {RoleText.Expected}, got '{invalid.Value}'.");
        });
        var models = command.Option<string[]>(
            "--model PATTERN",
            "A model that the key may access; '*' is a wildcard. Default: all."
        );
        var days = command.Option<double?>("--days", "Days until the key expires. Default: never.");
        command.Examples(
            "oml key create ci --role trainer --role operator",
            "oml key create shop.ci --role shop:trainer"
        );
        return command.Runs(async session =>
        {
            var patterns = session.Get(models) ?? [];
            var granted = session.Get(roles).Select(ParseRole).Distinct().ToList();
            var byProject = granted
                .Where(each => each.Project is not null)
                .GroupBy(each => each.Project!, each => each.Role)
                .ToDictionary(
                    project => project.Key,
                    IReadOnlyList<AccessRole> (project) => [.. project]
                );
            var response = await session.Client.Keys.CreateAsync(
                new ApiKeyRequest
                {
                    Name = session.Get(name),
                    Roles =
                    [
                        .. granted.Where(each => each.Project is null).Select(each => each.Role),
                    ],
                    ProjectRoles = byProject.Count > 0 ? byProject : null,
                    Models = patterns.Length == 0 ? null : patterns,
                    ExpiresAt = session.Get(days) is { } valid
                        ? session.Environment.TimeProvider.GetUtcNow().AddDays(valid)
                        : null,
                },
                session.Stopping
            );
            session.Result(RequireSecret(response), () => Show(session, response));
        });
    }

    private static Command List()
    {
        var command = new Command("list", "List keys, without their secrets.");
        command.Examples("oml key list", "oml key list --json");
        return command.Runs(async session =>
            session.List(await session.Client.Keys.ListAsync(session.Stopping), Columns)
        );
    }

    private static Command Show()
    {
        var command = new Command("show", "Show a key, without its secret.");
        var id = Id(command);
        command.Examples("oml key show 4f7k2m9x");
        return command.Shows(
            async session =>
                (await session.Client.Keys.ListAsync(session.Stopping)).FirstOrDefault(key =>
                    key.Id == session.Get(id)
                )
                ?? throw new NotFoundException(
                    $"There is no key with the ID '{session.Get(id)}'. List them with 'oml key list'."
                ),
            (session, key) => session.Table([key], Columns)
        );
    }

    private static Command Rotate()
    {
        var command = new Command("rotate", "Replace a key's secret; the new one is shown once.");
        var id = Id(command);
        var grace = command.Option<double?>(
            "--grace-hours",
            "How long the old secret stays valid, in hours (0 to 720). Default: 24."
        );
        command.Examples("oml key rotate 4f7k2m9x --grace-hours 24");
        return command.Shows(
            async session =>
                RequireSecret(
                    await session.Client.Keys.RotateAsync(
                        session.Get(id),
                        session.Get(grace) is { } hours ? TimeSpan.FromHours(hours) : null,
                        session.Stopping
                    )
                ),
            Show
        );
    }

    private static Command Revoke()
    {
        var command = new Command("revoke", "Revoke a key across the cluster.");
        var id = Id(command);
        command.Examples("oml key revoke 4f7k2m9x");
        return command.Runs(async session =>
        {
            var response = await session.Client.Keys.RevokeAsync(session.Get(id), session.Stopping);
            session.Result(response, () =>
            {
                session.Line($"key {response.Key.Id} ({response.Key.Name}) is revoked");
                ShowSilos(session, response);
            });
        });
    }

    public static Argument<string> Id(Command command) =>
        command.Argument<string>(
            "ID",
            "The ID of the API key: the eight characters that follow the key's 'oml_' prefix."
        );

    private static ApiKeyResponse RequireSecret(ApiKeyResponse response) =>
        response.Secret is not null
            ? response
            : throw new ConflictException(
                $"An earlier attempt succeeded, but the response containing the secret was lost. To get a new secret, run oml key rotate {response.Key.Id}."
            );

    private static void Show(CliSession session, ApiKeyResponse response)
    {
        session.Line(
            $"key {response.Key.Id} ({response.Key.Name}): {Roles(response.Key)}; models {string.Join(", ", response.Key.Models)}; expires {(response.Key.ExpiresAt is { } at ? TextFormat.Time(at) : "never")}"
        );
        session.Line(response.Secret!);
        ShowSilos(session, response);
    }

    public static void ShowSilos(CliSession session, ApiKeyResponse response)
    {
        if (response.Unconfirmed.Count > 0)
            session.Note(
                $"not confirmed yet by {string.Join(", ", response.Unconfirmed)}: the change takes effect on those silos within {TextFormat.Number(response.WithinSeconds)} s"
            );
    }

    private static string Roles(ApiKeySnapshot key) => string.Join(", ", RoleText.Of(key));

    private static (string? Project, AccessRole Role) ParseRole(string text) =>
        RoleText.TryParse(text, out var project, out var role)
            ? (project, role)
            : throw new UnreachableException(
                "Internal error: an invalid role passed the validation of --role."
            );
}
