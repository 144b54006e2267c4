using System.CommandLine;
using OrleansMl.Cli.Effects;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Datasets;

internal static class DatasetSyncCommand
{
    public static Command Build()
    {
        var command = new Command(
            "sync",
            "Append the new rows of a database, or follow the changes of a bucket."
        ).Examples(
            "oml dataset sync orders --connection warehouse --query \"SELECT * FROM orders\" --cursor id",
            "oml dataset sync clicks --connection lake --prefix clicks/",
            "oml dataset sync orders"
        );
        var name = command.Argument<string>(
            "NAME",
            "The dataset. The first sync creates it, and later syncs reuse its source and options."
        );
        var source = new SourceFlags(command, hasCursor: true);
        var full = command.Option<bool>(
            "--full",
            "Read the entire source and replace the dataset's rows. Required to change the source."
        );
        var options = DatasetImportCommand.AddOptions(command, hasSplits: true);

        return command.Runs(async session =>
        {
            var dataset = session.Get(name);
            var request = new DatasetSyncRequest
            {
                Source = await source.ReadAsync(session, () =>
                    FindLastSourceAsync(session, dataset)
                ),
                Options = options(session),
                Full = session.Get(full),
            };
            var result = await ImportDisplay.CountRowsAsync(session, progress =>
                session.Client.Datasets.SyncAsync(dataset, request, progress, session.Stopping)
            );

            session.Result(result, () => Show(session, result));
            EffectText.Show(session, result.Manifest.Effects);
            return result.NewRows == 0
                ? ExitCodes.Done
                : DatasetImportCommand.ReportBlocked(session, result.Manifest);
        });
    }

    private static async Task<DatasetSource?> FindLastSourceAsync(
        CliSession session,
        string dataset
    )
    {
        try
        {
            return (
                await session.Client.Datasets.GetVersionAsync(
                    dataset,
                    version: null,
                    session.Stopping
                )
            )
                .Sync
                ?.From;
        }
        catch (OrleansMlException error) when (error.Code is OrleansMlErrorCodes.NotFound)
        {
            return null;
        }
    }

    private static void Show(CliSession session, DatasetSyncResult result)
    {
        var manifest = result.Manifest;
        var added = result.NewRows == 0 ? "no new rows" : Plurals.Count(result.NewRows, "new row");
        session.Line(
            $"{manifest.Id}: {added}, {TextFormat.Count(manifest.Rows)} in total{(manifest.Sync is { } sync ? $" ({sync.Description})" : "")}"
        );
        foreach (var note in result.Notes)
            session.Line(note);
    }
}
