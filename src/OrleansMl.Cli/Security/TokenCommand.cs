using System.CommandLine;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Cli.Security;

internal static class TokenCommand
{
    public static Command Build() =>
        new Command(
            "token",
            "Manage access tokens for .NET programs that connect to the cluster directly as Orleans clients."
        )
        {
            Create(),
            Rotate(),
        }.Examples(
            "oml token create --role predictor --model 'shop-*' --minutes 5",
            "oml token rotate-key"
        );

    private static Command Create()
    {
        var command = new Command("create", "Issue a token and print it.");
        var roles = command.Option<AccessRole[]>(
            "--role",
            "A role to grant to the token. Default: all of the caller's roles. You can repeat this option."
        );
        var models = command.Option<string[]>(
            "--model PATTERN",
            "A model that the token may access; '*' is a wildcard. Default: all models the caller may access."
        );
        var project = command.Option<string?>(
            "--project NAME",
            "The only project in which the token is valid. Default: all of the caller's projects."
        );
        var minutes = command.Option<double?>(
            "--minutes",
            "Token lifetime in minutes. If you omit this option, the token gets the cluster's default lifetime."
        );
        command.Examples("oml token create --role predictor --minutes 5");
        return command.Runs(async session =>
        {
            var requested = session.Get(roles) ?? [];
            var patterns = session.Get(models) ?? [];
            var response = await session.Client.Tokens.IssueAsync(
                new ClusterTokenRequest
                {
                    Roles = requested.Length == 0 ? null : requested,
                    Models = patterns.Length == 0 ? null : patterns,
                    Project = session.Get(project),
                    LifetimeSeconds = session.Get(minutes) * 60,
                },
                session.Stopping
            );
            session.Result(response, () =>
            {
                var byProject = response.Projects?.Select(each => $"; in {each.Key}: {each.Value}");
                session.Line(response.Token);
                session.Note(
                    $"token for {response.Subject}: permissions {response.Permissions}{string.Concat(byProject ?? [])}; models {string.Join(", ", response.Models)}; expires {TextFormat.Time(response.ExpiresAt)}"
                );
            });
        });
    }

    private static Command Rotate()
    {
        var command = new Command(
            "rotate-key",
            "Rotate the token signing key. Clients' tokens stay valid until they expire; federated apps need a new enrolment token."
        );
        command.Examples("oml token rotate-key");
        return command.Runs(async session =>
        {
            var response = await session.Client.Tokens.RotateKeyAsync(session.Stopping);
            session.Result(
                response,
                $"key {response.Id} will sign tokens starting at {TextFormat.Time(response.SignsFrom)}"
            );
        });
    }
}
