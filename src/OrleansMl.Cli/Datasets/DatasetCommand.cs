using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Datasets;

internal static class DatasetCommand
{
    public static Command Build() =>
        new Command("dataset", "Import, validate, export and delete datasets.")
        {
            DatasetImportCommand.Build(append: false),
            DatasetImportCommand.Build(append: true),
            DatasetSyncCommand.Build(),
            List(),
            Show(),
            Rows(),
            DatasetExportCommand.Build(),
            DatasetJoinCommand.Build(),
            ValidationCommands.Expect(),
            ValidationCommands.Validate(),
            ScreenCommand.Build(),
            ValidationCommands.Block(),
            ValidationCommands.Unblock(),
            DatasetPrivacyCommand.Build(),
            Remove(),
        }.Examples(
            "oml dataset import fashion *-ubyte.gz",
            "oml dataset list",
            "oml dataset show fashion"
        );

    private static Command List()
    {
        var command = new Command("list", "List datasets, newest first.");
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 100);
        command.Examples("oml dataset list", "oml dataset list --json");
        return command.Lists(
            session => session.Client.Datasets.ListAsync(session.Get(limit), session.Stopping),
            ("dataset", d => $"{d.Name}@{d.LatestVersion}"),
            ("rows", d => d.IsPrivate ? "private" : TextFormat.Count(d.Rows)),
            ("splits", d => string.Join(" ", d.Splits.Select(s => $"{s.Key} {s.Value}"))),
            ("size", d => d.IsPrivate ? "" : ByteSize.Format(d.Bytes)),
            ("columns", d => $"{d.Columns}"),
            ("updated", d => TextFormat.Time(d.UpdatedAt)),
            ("source", d => d.Source)
        );
    }

    private static Command Show()
    {
        var command = new Command("show", "Show a version: schema, splits, statistics.");
        var dataset = Dataset(command);
        command.Examples("oml dataset show fashion", "oml dataset show fashion@1 --json");
        return command.Runs(async session =>
        {
            var reference = DatasetReference.Parse(session.Get(dataset));
            var manifest = await session.Client.Datasets.GetVersionAsync(
                reference.Name,
                reference.Version,
                session.Stopping
            );
            session.Result(manifest, () => DatasetText.Show(session, manifest));
        });
    }

    private static Command Rows()
    {
        var command = new Command("rows", "Preview rows of a dataset version.");
        var dataset = Dataset(command);
        var offset = command.Option<long>("--offset", "Number of rows to skip.");
        var limit = command.Option("--limit", "Number of rows to show, 1 to 100.", otherwise: 10);
        command.Examples("oml dataset rows iris --limit 5");
        return command.Runs(async session =>
        {
            var reference = DatasetReference.Parse(session.Get(dataset));
            var preview = await session.Client.Datasets.PreviewAsync(
                reference.Name,
                reference.Version,
                session.Get(offset),
                session.Get(limit),
                session.Stopping
            );
            session.Result(preview, () => DatasetText.Rows(session, preview));
        });
    }

    private static Command Remove()
    {
        var command = new Command(
            "delete",
            "Move a dataset or one of its versions to the trash, unless a run, model version or feature view needs it."
        );
        var dataset = command.Argument<string>(
            "NAME",
            "NAME@VERSION for one version, or NAME for all."
        );
        command.Examples("oml dataset delete fashion@1", "oml dataset delete fashion --dry-run");
        return command.Deletes(DeletionKinds.Dataset, dataset);
    }

    internal static Argument<string> Dataset(Command command) =>
        command.Argument<string>(
            "DATASET",
            "The dataset, as name or name@version. If the version is omitted, the newest is used."
        );
}
