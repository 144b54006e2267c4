using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Deletion;

/// <summary><c>oml retention</c>.</summary>
internal static class RetentionCommand
{
    private static readonly string[] Scopes =
    [
        DeletionKinds.Project,
        DeletionKinds.Model,
        DeletionKinds.Dataset,
        DeletionKinds.Flow,
    ];

    public static Command Build() =>
        new Command(
            "retention",
            "Delete old versions and runs automatically, and pin those that must stay."
        )
        {
            Create(),
            List(),
            Delete(),
            Apply(),
            Pin(),
            Unpin(),
        }.Examples(
            "oml retention create model churn --keep-last 10",
            "oml retention pin model churn@3"
        );

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Set the retention policy of a project or name. Whatever meets either condition, is in use or is pinned is kept."
        );
        var scope = command.Resource(Scopes);
        var last = command.Option<int?>("--keep-last N", "Keep the newest N versions or runs.");
        var days = command.Option<double?>(
            "--keep-days DAYS",
            "Keep the versions and runs that are younger than this."
        );
        var purge = command.Option<bool>(
            "--purge",
            "Delete permanently, instead of moving to the trash."
        );
        command.Examples("oml retention create project default --keep-last 10 --keep-days 30");
        return command.Shows(
            session =>
                session.Client.Deletion.SetRetentionAsync(
                    scope(session),
                    new()
                    {
                        KeepLast = session.Get(last),
                        KeepDays = session.Get(days),
                        Purge = session.Get(purge),
                    },
                    session.Stopping
                ),
            (session, setting) => session.Line($"{setting.Resource}: {Describe(setting.Policy)}")
        );
    }

    private static Command List() =>
        new Command("list", "List the retention policies and pins.")
            .Examples("oml retention list")
            .Runs(async session =>
                session.List(
                    await session.Client.Deletion.ListRetentionAsync(session.Stopping),
                    ("kind", setting => setting.Resource.Kind),
                    ("name", setting => setting.Resource.Name),
                    ("rule", setting => Describe(setting.Policy)),
                    ("set", setting => TextFormat.Time(setting.SetAt)),
                    ("by", setting => setting.SetBy)
                )
            );

    private static Command Delete()
    {
        var command = new Command(
            "delete",
            "Remove a retention policy. A name then follows its project's policy."
        );
        var scope = command.Resource(Scopes);
        command.Examples("oml retention delete model churn");
        return command.Runs(async session =>
        {
            await RequireSettingAsync(session, scope(session), isPin: false);
            await session.Client.Deletion.RemoveRetentionAsync(scope(session), session.Stopping);
            session.Result(scope(session), $"removed the retention policy of {scope(session)}");
        });
    }

    private static Command Apply()
    {
        var command = new Command(
            "apply",
            "Apply the retention policies now. The cluster also does this periodically."
        );
        var dryRun = command.Option<bool>("--dry-run", "Only show what would be deleted.");
        var confirm = command.Confirmation();
        command.Examples("oml retention apply --dry-run");
        return command.Shows(
            session =>
                session.Get(confirm) is { } code && !session.Get(dryRun)
                    ? session.Client.Deletion.ApplyRetentionAsync(code, session.Stopping)
                    : session.Client.Deletion.ApplyRetentionAsync(
                        session.Get(dryRun),
                        session.Stopping
                    ),
            (session, result) =>
                DeletionText.Print(
                    session,
                    result,
                    result.IsDryRun ? "would delete" : "deleted",
                    result.Count == 0
                        ? "nothing has expired"
                        : $"{ByteSize.Format(result.Bytes)} in total"
                )
        );
    }

    private static Command Pin()
    {
        var command = new Command(
            "pin",
            "Protect a resource from retention policies and from deletion without --force."
        );
        var resource = command.Resource(DeletionKinds.All);
        command.Examples("oml retention pin model churn@3");
        return command.Runs(async session =>
        {
            await session.Client.Deletion.PinAsync(resource(session), session.Stopping);
            session.Result(resource(session), $"pinned {resource(session)}");
        });
    }

    private static Command Unpin()
    {
        var command = new Command("unpin", "Remove a pin.");
        var resource = command.Resource(DeletionKinds.All);
        command.Examples("oml retention unpin model churn@3");
        return command.Runs(async session =>
        {
            await RequireSettingAsync(session, resource(session), isPin: true);
            await session.Client.Deletion.UnpinAsync(resource(session), session.Stopping);
            session.Result(resource(session), $"unpinned {resource(session)}");
        });
    }

    // The API ignores a missing setting so that retries are safe, but here it is probably a typing error.
    private static async Task RequireSettingAsync(
        CliSession session,
        ResourceRef resource,
        bool isPin
    )
    {
        var settings = await session.Client.Deletion.ListRetentionAsync(session.Stopping);
        if (
            !settings.Any(setting =>
                setting.Resource == resource && (setting.Policy is null) == isPin
            )
        )
            throw new NotFoundException(
                $"The {resource} has no {(isPin ? "pin" : "retention policy")}. List them with 'oml retention list'."
            );
    }

    private static string Describe(RetentionPolicy? policy) => policy?.ToString() ?? "pinned";
}
