using System.CommandLine;
using System.Globalization;

namespace OrleansMl.Cli.Security;

internal static class AuditCommand
{
    public static Command Build() =>
        new Command("audit", "Read the audit log.") { List() }.Examples("oml audit list");

    private static Command List()
    {
        var command = new Command("list", "Show who changed what, newest first.");
        var actor = command.Option<string?>(
            "--actor",
            "Show only actions by this actor, such as a user or an API key."
        );
        var action = command.Option<string?>(
            "--action",
            "Show only actions whose name starts with this prefix, for example model.alias."
        );
        var subject = command.Option<string?>(
            "--subject",
            "Show only actions on this resource, for example model/fashion."
        );
        var request = command.Option<string?>(
            "--request ID",
            "Show only actions that have this request ID."
        );
        var from = command.Option<string?>(
            "--from TIME",
            "Show only actions at or after this time, for example 2026-01-31T12:00:00Z."
        );
        var to = command.Option<string?>("--to TIME", "Show only actions before this time.");
        var before = command.Option<long?>(
            "--before ID",
            "Show only records that are older than the one with this ID."
        );
        var limit = command.Option(
            "--limit",
            "Maximum number of records, 1 to 500.",
            otherwise: 50
        );
        command.Examples("oml audit list --subject model/fashion", "oml audit list --action key.");
        return command.Runs(async session =>
        {
            var page = await session.Client.Keys.AuditAsync(
                session.Get(actor),
                session.Get(action),
                session.Get(subject),
                session.Get(before),
                session.Get(limit),
                session.Get(request),
                session.GetTime(from, DateTimeStyles.AssumeLocal),
                session.GetTime(to, DateTimeStyles.AssumeLocal),
                session.Stopping
            );
            session.Result(page, () =>
                session.Table(
                    page.Items,
                    ("id", record => $"{record.Id}"),
                    ("time", record => TextFormat.Time(record.At)),
                    ("actor", record => record.Actor),
                    ("action", record => record.Action),
                    ("subject", record => record.Subject),
                    ("outcome", record => record.Outcome.ToString().ToLowerInvariant()),
                    ("detail", record => record.Detail)
                )
            );

            if (page.Items.Count == 0 && session.Get(subject) is { } name && !name.Contains('/'))
                session.Note(
                    $"No entries match. A subject starts with the kind of resource: try --subject model/{name} or --subject dataset/{name}."
                );
        });
    }
}
