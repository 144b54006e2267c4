using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Cli.Models;

internal static class ModelDevicesCommand
{
    private const string AliasHelp = "The model and alias that the app names, as name@alias.";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private static readonly (string, Func<DevicePublication, string>)[] Columns =
    [
        ("alias", each => each.Alias),
        ("version", each => $"{each.Version}"),
        ("published to", PublicationText.Audience),
        ("status", PublicationText.Status),
    ];

    public static Command Build() =>
        new Command("devices", "Publish a model to phones and other devices.")
        {
            List(),
            Publish(),
            Unpublish(),
            Export(),
        }.Examples("oml model devices list churn", "oml model devices publish churn@champion");

    private static Command List()
    {
        var command = new Command(
            "list",
            "List the versions that devices get for a model's aliases."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        command.Examples("oml model devices list churn");
        return command.Runs(async session =>
            session.List(
                await session.Client.Models.ListPublicationsAsync(
                    session.Get(model),
                    session.Stopping
                ),
                Columns
            )
        );
    }

    private static Command Publish()
    {
        var command = new Command(
            "publish",
            "Let all devices of the project download an alias's version, now and after each promotion or rollback."
        );
        var model = command.Argument<string>("MODEL", AliasHelp);
        var canary = command.Option<int?>(
            "--canary VERSION",
            "Send this version to a fraction of the devices, until the alias moves or is published again."
        );
        var fraction = command.Option<double?>(
            "--fraction",
            "The fraction of the devices that get the canary, above 0 and at most 1."
        );
        command.Examples(
            "oml model devices publish churn@champion",
            "oml model devices publish churn@champion --canary 4 --fraction 0.1"
        );
        return command.Runs(async session =>
        {
            var (name, alias) = Parse(session.Get(model));
            var request = new PublicationRequest
            {
                Canary = session.Get(canary),
                Fraction = session.Get(fraction),
            };
            var published = await session.Client.Models.PublishToDevicesAsync(
                name,
                alias,
                request,
                session.Stopping
            );
            published = await WaitForPackagingAsync(session, name, published);
            if (published.Error is { } error)
                throw new InvalidInputException(
                    $"'{name}@{alias}' is published, but packaging a version for devices failed: {error}"
                );

            session.Result(published, () => session.Table([published], Columns));
        });
    }

    private static Command Unpublish()
    {
        var command = new Command(
            "unpublish",
            "Stop sending an alias's versions to devices. They keep the version that they have."
        );
        var model = command.Argument<string>("MODEL", AliasHelp);
        command.Examples("oml model devices unpublish churn@champion");
        return command.Runs(async session =>
        {
            var (name, alias) = Parse(session.Get(model));
            var result = await session.Client.Models.UnpublishFromDevicesAsync(
                name,
                alias,
                session.Stopping
            );
            session.Result(result, () => session.Table([result], Columns));
        });
    }

    private static Command Export()
    {
        var command = new Command(
            "export",
            "Download a published alias's version as a file to bundle with an app."
        );
        var model = command.Argument<string>("MODEL", AliasHelp);
        var file = command.Argument<string>("FILE", "The output file.");
        command.Examples("oml model devices export churn@champion churn.omld");
        return command.Runs(async session =>
        {
            var (name, alias) = Parse(session.Get(model));
            var path = session.Get(file);
            if (await FindAsync(session, name, alias) is { } published)
                await WaitForPackagingAsync(session, name, published);

            var bytes = await session.Client.Models.ExportForDevicesAsync(
                name,
                alias,
                path,
                session.Stopping
            );
            session.Result(new { file = path, bytes }, $"{path}: {ByteSize.Format(bytes)}");
        });
    }

    private static async Task<DevicePublication> WaitForPackagingAsync(
        CliSession session,
        string model,
        DevicePublication publication
    )
    {
        if (publication.IsPackaging)
            session.Note(
                "Waiting for a compute slot to package the version for devices. 'oml task list' shows the task."
            );

        using var timer = new PeriodicTimer(PollInterval, session.ClientOptions().TimeProvider);
        while (publication.IsPackaging && await timer.WaitForNextTickAsync(session.Stopping))
            publication = await FindAsync(session, model, publication.Alias)
                ?? throw new InvalidInputException(
                    $"The alias '{model}@{publication.Alias}' was removed."
                );
        return publication;
    }

    private static async Task<DevicePublication?> FindAsync(
        CliSession session,
        string model,
        string alias
    ) =>
        (await session.Client.Models.ListPublicationsAsync(model, session.Stopping)).FirstOrDefault(
            each => each.Alias == alias
        );

    private static (string Model, string Alias) Parse(string text) =>
        ModelReference.Parse(text) is (var model, { } alias)
            ? (model, alias)
            : throw new InvalidInputException(
                $"Expected a model and an alias, such as {text}@champion, got '{text}'."
            );
}
