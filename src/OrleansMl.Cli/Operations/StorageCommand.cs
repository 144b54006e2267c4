using System.CommandLine;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Operations;

/// <summary>Storage usage and cleanup.</summary>
internal static class StorageCommand
{
    public static Command Build() =>
        new Command(
            "storage",
            "Show storage usage, collect garbage, verify files and compact the database."
        )
        {
            Usage(),
            Collect(),
            Compact(),
            StorageVerifyCommand.Build(),
        }.Examples("oml storage show", "oml storage gc");

    private static Command Usage()
    {
        var command = new Command("show", "Show the storage that each project and resource uses.");
        var project = command.Option<string?>("--project NAME", "Show only this project.");
        var kind = command.Option<string?>(
            "--kind KIND",
            "List only resources of this kind, such as dataset, model, report, run or task."
        );
        var limit = command.Option<int?>(
            "--limit N",
            "The number of resources to list per project, largest first. Default: 20."
        );
        command.Examples("oml storage show", "oml storage show --project shop --kind model");
        return command.Runs(async session =>
        {
            var usage = await session.Client.Storage.GetUsageAsync(
                session.Get(project),
                session.Get(kind),
                session.Get(limit),
                session.Stopping
            );
            session.Result(usage, () =>
            {
                foreach (var each in usage.Projects)
                    Show(session, each);
                if (usage.Cluster is { } cluster)
                    Show(session, cluster);
            });
        });
    }

    private static Command Collect()
    {
        var command = new Command(
            "gc",
            "Delete unreferenced files on every silo now. Files that running work uses are kept."
        );
        command.Examples("oml storage gc");
        return command.Runs(async session =>
        {
            var result = await session.Client.Storage.CollectGarbageAsync(session.Stopping);
            session.Result(result, () =>
            {
                session.Line(
                    $"files deleted: {result.DeletedFiles:N0} ({Size(result.DeletedBytes)})"
                );
                if (result.KeptFiles > 0)
                    session.Line(
                        $"files kept for running work and uploads: {result.KeptFiles:N0} ({Size(result.KeptBytes)})"
                    );
            });
        });
    }

    private static Command Compact()
    {
        var command = new Command(
            "compact",
            "Compact the database. With SQLite, writes wait meanwhile, and deleted rows are unreadable afterwards."
        );
        command.Examples("oml storage compact");
        return command.Runs(async session =>
        {
            var result = await session.Client.Storage.CompactAsync(session.Stopping);
            session.Result(result, () =>
            {
                session.Line(
                    $"compacted the database from {Size(result.BytesBefore)} to {Size(result.BytesAfter)}"
                );
                foreach (var note in result.Notes)
                    session.Line($"note: {note}");
            });
        });
    }

    private static void Show(CliSession session, ProjectStorageUsage usage)
    {
        var quota = usage.QuotaBytes is null ? "" : $" of {Size(usage.QuotaBytes)}";
        var trash =
            usage.TrashBytes == 0
                ? ""
                : $", {Size(usage.TrashBytes)} reclaimable with 'oml trash purge'";
        session.Line($"project {usage.Project}: {Size(usage.Bytes)}{quota}{trash}");
        if (usage.Kinds.Count > 0)
            session.Line(
                $"by kind: {string.Join(", ", usage.Kinds.OrderByDescending(kind => kind.Value).Select(kind => $"{kind.Key} {Size(kind.Value)}"))}"
            );

        if (usage.Resources.Count > 0)
            session.Table(
                usage.Resources,
                ("kind", resource => resource.Kind),
                ("name", resource => resource.Name.Length > 0 ? resource.Name : "(all)"),
                ("files", resource => $"{resource.Files:N0}"),
                ("size", resource => Size(resource.Bytes))
            );
        if (usage.OmittedResources > 0)
            session.Line($"and {usage.OmittedResources:N0} more; raise --limit to list them");
        session.Line("");
    }

    private static void Show(CliSession session, ClusterStorageUsage usage)
    {
        var pending =
            usage.PendingBytes > 0
                ? $", and {Size(usage.PendingBytes)} held by running work and uploads"
                : "";
        var free = usage.DatabaseFreeBytes is null
            ? ""
            : $", about {Size(usage.DatabaseFreeBytes)} reclaimable with 'oml storage compact'";
        session.Line($"files: {Size(usage.FileBytes)}{pending}");
        session.Line($"garbage: {Size(usage.GarbageBytes)}, reclaimable with 'oml storage gc'");
        session.Line($"database: {Size(usage.DatabaseBytes)}{free}");
        foreach (var note in usage.Notes)
            session.Line($"note: {note}");
    }

    private static string Size(long? bytes) =>
        bytes is { } known ? ByteSize.Format(known) : "unknown";
}
