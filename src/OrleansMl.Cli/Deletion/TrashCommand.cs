using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Deletion;

/// <summary><c>oml trash</c>.</summary>
internal static class TrashCommand
{
    public static Command Build() =>
        new Command("trash", "List, restore and purge deleted resources.")
        {
            List(),
            Restore(),
            Purge(),
        }.Examples("oml trash list", "oml trash restore model churn@3");

    private static Command List() =>
        new Command("list", "List the trash, newest first.")
            .Examples("oml trash list")
            .Runs(async session =>
                session.List(
                    await session.Client.Deletion.ListTrashAsync(session.Stopping),
                    ("kind", entry => entry.Resource.Kind),
                    ("name", entry => entry.Resource.Name),
                    ("size", entry => ByteSize.Format(entry.Bytes)),
                    ("deleted", entry => TextFormat.Time(entry.DeletedAt)),
                    ("by", entry => entry.DeletedBy),
                    ("kept until", entry => TextFormat.Time(entry.PurgeAt))
                )
            );

    private static Command Restore()
    {
        var command = new Command(
            "restore",
            "Restore a resource, with everything that was deleted with it."
        );
        var resource = command.Resource(DeletionKinds.All);
        command.Examples("oml trash restore model churn@3");
        return command.Shows(
            session => session.Client.Deletion.RestoreAsync(resource(session), session.Stopping),
            (session, result) => DeletionText.Print(session, result, "restored")
        );
    }

    private static Command Purge()
    {
        var command = new Command(
            "purge",
            "Permanently delete a resource that is in the trash, and free its storage."
        );
        var resource = command.Resource(DeletionKinds.All, ArgumentArity.ZeroOrOne);
        var all = command.Option<bool>("--all", "Purge everything that 'oml trash list' lists.");
        var dryRun = command.Option<bool>("--dry-run", "Only show what would be purged.");
        var confirm = command.Confirmation();
        command.Examples("oml trash purge model churn@3", "oml trash purge --all");
        return command.Shows(
            session =>
                (resource(session), session.Get(all)) switch
                {
                    ({ Name: not null } one, false) when session.Get(dryRun) =>
                        session.Client.Deletion.PreviewPurgeAsync(one, session.Stopping),
                    ({ Name: not null } one, false) => session.Get(confirm) is { } code
                        ? session.Client.Deletion.PurgeAsync(one, code, session.Stopping)
                        : session.Client.Deletion.PurgeAsync(one, session.Stopping),
                    ({ Kind: null }, true) => PurgeAllAsync(
                        session,
                        session.Get(dryRun),
                        session.Get(confirm)
                    ),
                    _ => throw new InvalidInputException("Specify either KIND and NAME, or --all."),
                },
            DeletionText.Deleted
        );
    }

    private static async Task<DeletionResult> PurgeAllAsync(
        CliSession session,
        bool dryRun,
        string? confirmation
    )
    {
        // Oldest first, because purging a model also purges its versions that were deleted earlier.
        var deletion = session.Client.Deletion;
        var entries = (await deletion.ListTrashAsync(session.Stopping)).Reverse().ToList();
        var current = Confirmations.Of(
            entries.Select(entry => (entry.Resource, true)),
            entries.Select(entry => $"{entry.DeletedAt:O}")
        );
        if (!dryRun)
            Confirmations.Require(confirmation, current);

        List<DeletionResult> results = [];
        foreach (var entry in entries)
            results.Add(
                await (
                    dryRun
                        ? deletion.PreviewPurgeAsync(entry.Resource, session.Stopping)
                        : deletion.PurgeAsync(entry.Resource, session.Stopping)
                )
            );

        // The preview of a model repeats its earlier entries.
        List<ResourceRef> resources =
        [
            .. results.SelectMany(result => result.Resources).Distinct(),
        ];
        return new()
        {
            Resources = resources,
            Purged = resources,
            Count = resources.Count + results.Sum(result => result.Count - result.Resources.Count),
            Bytes = dryRun
                ? entries.Sum(entry => entry.Bytes)
                : results.Sum(result => result.Bytes),
            IsDryRun = dryRun,
            Confirmation = dryRun ? current : null,
            Notes = [.. results.SelectMany(result => result.Notes).Distinct()],
        };
    }
}
