using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Effects;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Features;

internal static class FeatureCommand
{
    private const string Example = "carriers";

    private static readonly SingleResourceCommands One = new("oml feature-view", Name, Example);

    public static Command Build() =>
        new Command(
            "feature-view",
            "Manage feature views. A feature view looks up features by entity key and time, so training and serving get the same values."
        )
        {
            Create(),
            List(),
            One.Shows(
                "show",
                "Show a feature view's features and freshness.",
                (session, view) =>
                    session.Client.Features.GetAsync(view, cancellationToken: session.Stopping),
                FeatureText.Show
            ),
            Read(),
            Publish(),
            Delete(),
        }.Examples(
            $"oml feature-view create {Example} examples/features/carriers.yaml",
            $"oml feature-view read {Example} carrier=Kite",
            "oml feature-view list late"
        );

    private static Command Create()
    {
        var command = new Command("create", "Create or update a feature view.");
        var name = Name(command);
        var file = command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the view. Use '-' to read standard input."
        );
        command.Examples($"oml feature-view create {Example} examples/features/carriers.yaml");
        var dryRun = EffectText.AddDryRun(command);
        return command.Runs(async session =>
        {
            var features = session.Client.Features;
            var text = await TextFiles.ReadAsync(session, session.Get(file));
            if (session.Get(dryRun))
            {
                EffectText.ShowDryRun(
                    session,
                    await features.CheckAsync(session.Get(name), text, session.Stopping)
                );
                return;
            }
            var saved = await features.SaveAsync(session.Get(name), text, session.Stopping);
            session.Result(saved, () => FeatureText.Show(session, saved));
            EffectText.Show(session, saved.Effects);
        });
    }

    private static Command List()
    {
        var command = new Command("list", "List views, newest first.");
        var search = command.Argument<string[]>(
            "WORD",
            "Search terms, matched against a view's name, features, keys, description and owner.",
            arity: ArgumentArity.ZeroOrMore
        );
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml feature-view list", "oml feature-view list late");
        return command.Lists(
            session =>
                session.Client.Features.ListAsync(
                    session.Get(search) is { Length: > 0 } words ? string.Join(' ', words) : null,
                    session.Get(limit),
                    session.Stopping
                ),
            ("view", v => $"{v.Name}@{v.Version}"),
            ("keys", v => string.Join(", ", v.Keys)),
            ("features", v => FeatureText.Names(v.Features)),
            ("source", v => v.Source),
            ("owner", v => v.Owner),
            ("description", v => v.Description)
        );
    }

    private static Command Read()
    {
        var command = new Command(
            "read",
            "Look up the feature values that are served for an entity key."
        );
        var feature = command.Argument<string>(
            "FEATURE",
            "A feature view's name, or VIEW:FEATURE for a single feature. To read several views or features, separate them with commas."
        );
        var keys = command.Argument<string[]>(
            "KEY=VALUE",
            "The entity to look up: one value for each key of the feature view.",
            arity: ArgumentArity.OneOrMore
        );
        var at = command.Option<string?>(
            "--at TIME",
            "Read the feature values as they were at this time. A time without a UTC offset is read as UTC. Default: now."
        );
        command.Examples($"oml feature-view read {Example} carrier=Kite");
        return command.Shows(
            session =>
                session.Client.Features.ReadAsync(
                    session.Get(feature).Split(','),
                    [
                        session
                            .Get(keys)
                            .Select(Pair)
                            .ToDictionary(pair => pair.Key, pair => (object?)pair.Value),
                    ],
                    // Date columns are read as UTC, so the local time zone must not shift the time.
                    session.GetTime(at, DateTimeStyles.AssumeUniversal),
                    session.Stopping
                ),
            (session, read) =>
            {
                session.Table(
                    ["feature", "value"],
                    read.Rows[0]
                        .Select(
                            IReadOnlyList<string> (pair) =>
                                [
                                    pair.Key,
                                    pair.Value.ValueKind is JsonValueKind.Null
                                        ? "missing"
                                        : $"{pair.Value}",
                                ]
                        )
                );
                session.Line($"snapshot {read.Snapshot}");
            }
        );
    }

    private static Command Publish()
    {
        var command = new Command(
            "publish",
            "Serve the latest feature data now, instead of within a minute."
        );
        var views = command.Argument<string[]>(
            "VIEW",
            "The views. Default: all.",
            arity: ArgumentArity.ZeroOrMore
        );
        command.Examples($"oml feature-view publish {Example}");
        return command.Runs(async session =>
        {
            var work = await session.Client.Work.SubmitAsync(
                "features",
                JsonSerializer.Serialize(new { views = session.Get(views) ?? [] }),
                cancellationToken: session.Stopping
            );
            return await WorkFollower.FollowAsync(session, work.Id);
        });
    }

    private static Command Delete()
    {
        var command = new Command("delete", "Move an unused feature view to the trash.");
        var name = Name(command);
        command.Examples($"oml feature-view delete {Example}");
        return command.Deletes(DeletionKinds.FeatureView, name);
    }

    private static KeyValuePair<string, string> Pair(string text)
    {
        var at = text.IndexOf('=', StringComparison.Ordinal);
        return at > 0
            ? new(text[..at], text[(at + 1)..])
            : throw new InvalidInputException(
                $"'{text}': expected KEY=VALUE, such as carrier=Kite."
            );
    }

    private static Argument<string> Name(Command command) =>
        command.Argument<string>("VIEW", "The view's name.");
}
