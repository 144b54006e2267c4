using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Deletion;

/// <summary>Prints the outcome of a deletion or a restore.</summary>
internal static class DeletionText
{
    public static void Deleted(CliSession session, DeletionResult result)
    {
        var bytes = ByteSize.Format(result.Bytes);
        if (result.IsDryRun)
            Print(
                session,
                result,
                result.PurgeAt is null ? "would purge" : "would delete",
                $"purging would free {bytes}"
            );
        else if (result is { PurgeAt: { } until, Resources: [var root, ..] })
            Print(
                session,
                result,
                "deleted",
                $"{bytes} stay in the trash until {TextFormat.Time(until)}; to undo, run 'oml trash restore {root.Kind} {root.Name}'"
            );
        else
            Print(session, result, "purged", $"freed {bytes}");
    }

    public static void Print(
        CliSession session,
        DeletionResult result,
        string verb,
        string? summary = null
    )
    {
        var purged = result.Purged.ToHashSet();
        foreach (var resource in result.Resources)
            session.Line(
                $"{(purged.Contains(resource) ? result.IsDryRun ? "would purge" : "purged" : verb)} {resource.Kind} {resource.Name}"
            );
        if (result.Count > result.Resources.Count)
            session.Line($"{verb} {TextFormat.Count(result.Count - result.Resources.Count)} more");

        foreach (var dependent in result.Dependents)
            session.Line(
                $"{(dependent.IsBlocking ? "used by" : "referenced by")} {dependent.Description}"
            );
        if (summary is not null)
            session.Line(summary);
        foreach (var note in result.Notes)
            session.Line($"note: {note}");

        if (result is { IsDryRun: true, Purged.Count: > 0 })
            session.Line("a purge is permanent");
        if (result is { Confirmation: { } confirmation, Count: > 0 })
            session.Line($"to delete only this, replace --dry-run with --confirm {confirmation}");
    }
}
