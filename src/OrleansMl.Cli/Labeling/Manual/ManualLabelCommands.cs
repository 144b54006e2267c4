using System.CommandLine;
using OrleansMl.Client.Labeling;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Labeling.Manual;

/// <summary>The subcommands of <c>oml labeling</c> for labels from people.</summary>
internal static class ManualLabelCommands
{
    private const string CountText = "Number of rows, 1 to 200.";
    private const string OutputText =
        "Write the rows to a CSV file. Enter your labels in the file's 'label' column, then load the file with 'oml labeling import'.";

    public static IEnumerable<Command> All() =>
        [Next(), Set(), Review(), Progress(), Agreement(), Import(), Export()];

    private static Command Next()
    {
        var command = new Command(
            "next",
            "List the rows that would be most useful to label next (active learning)."
        ).Examples("oml labeling next spam", "oml labeling next spam --count 50 --output todo.csv");
        var name = Name(command);
        var count = command.Option("--count N", CountText, otherwise: 10);
        var order = command.Option(
            "--order",
            "How rows are chosen. With '--order test', rows are drawn at random from the test split. With '--order overlap', the command lists rows that other people have already labeled, so that you can measure how often labelers agree.",
            otherwise: "active"
        );
        order.AcceptOnlyFromAmong([
            .. Enum.GetNames<LabelOrder>().Select(n => n.ToLowerInvariant()),
        ]);
        var output = command.Option<string?>("--output FILE", OutputText);

        return command.Runs(async session =>
        {
            var queue = await session.Client.ManualLabels.NextAsync(
                session.Get(name),
                session.Get(count),
                Enum.Parse<LabelOrder>(session.Get(order), ignoreCase: true),
                session.Stopping
            );
            await QueueOutput.WriteAsync(session, queue, session.Get(output), isReview: false);
        });
    }

    private static Command Set()
    {
        var command = new Command(
            "set",
            "Label a row, skip it, or remove your label. Labels are recorded under your API key's name."
        ).Examples("oml labeling set spam 17 ham", "oml labeling set spam 17 spam --decide");
        var name = Name(command);
        var row = command.Argument<string>(
            "ROW",
            "The ID of the row to label. If rows are identified by a single key column, you can pass the row's value in that column instead."
        );
        var label = command.Argument<string?>("CLASS", "The label.", ArgumentArity.ZeroOrOne);
        var decide = command.Option<bool>(
            "--decide",
            "Make this label final, overriding any other labels for the row."
        );
        var skip = command.Option<bool>(
            "--skip",
            "Skip the row, so that it is no longer suggested to you for labeling."
        );
        var remove = command.Option<bool>(
            "--remove",
            "Remove your label from the row, or undo an earlier --skip. To remove a final label that was set with --decide, pass both --remove and --decide."
        );

        return command.Runs(async session =>
        {
            var change = new LabelChange
            {
                Row = session.Get(row),
                Label = session.Get(label),
                Action = ActionOf(session.Get(decide), session.Get(skip), session.Get(remove)),
            };
            var receipt = await session.Client.ManualLabels.SetAsync(
                session.Get(name),
                [change],
                cancellationToken: session.Stopping
            );
            session.Result(receipt, ManualLabelText.Describe(change));
        });
    }

    private static LabelAction ActionOf(bool decide, bool skip, bool remove) =>
        (decide, skip, remove) switch
        {
            (false, false, false) => LabelAction.Label,
            (true, false, false) => LabelAction.Decide,
            (false, true, false) => LabelAction.Skip,
            (false, false, true) => LabelAction.Remove,
            (true, false, true) => LabelAction.Reopen,
            _ => throw new InvalidInputException(
                "--skip cannot be combined with --decide or --remove."
            ),
        };

    private static Command Review()
    {
        var command = new Command(
            "review",
            "List rows whose manual labels conflict or are probably wrong."
        ).Examples("oml labeling review spam");
        var name = Name(command);
        var count = command.Option("--count N", CountText, otherwise: 10);
        var part = command.Option(
            "--part N",
            "Which part of the labeled rows to check for wrong labels, counting from 1. Each part has about 20,000 rows.",
            otherwise: 1
        );
        var output = command.Option<string?>("--output FILE", OutputText);

        return command.Runs(async session =>
        {
            var queue = await session.Client.ManualLabels.ReviewAsync(
                session.Get(name),
                session.Get(count),
                session.Get(part),
                session.Stopping
            );
            await QueueOutput.WriteAsync(session, queue, session.Get(output), isReview: true);
        });
    }

    private static Command Progress()
    {
        var command = new Command("progress", "Count the labels by class and by person.");
        var name = Name(command.Examples("oml labeling progress spam"));
        return command.Shows(
            session =>
                session.Client.ManualLabels.GetProgressAsync(session.Get(name), session.Stopping),
            ManualLabelText.Show
        );
    }

    private static Command Agreement()
    {
        var command = new Command(
            "agreement",
            "Measure how well labelers agree, using Krippendorff's alpha overall and Cohen's kappa for each pair of labelers."
        );
        var name = Name(command.Examples("oml labeling agreement spam"));
        return command.Shows(
            session =>
                session.Client.ManualLabels.GetAgreementAsync(session.Get(name), session.Stopping),
            ManualLabelText.Show
        );
    }

    private static Command Import()
    {
        var command = new Command(
            "import",
            "Import labels from a file. If any line is invalid, nothing is imported."
        ).Examples("oml labeling import spam labels.csv");
        var name = Name(command);
        var file = command.Argument<string>(
            "FILE",
            "A CSV, Excel, JSON or Parquet file of labels. To identify the rows, the file must have either a row_id column or the key columns named in the labeling definition."
        );
        var column = command.Option<string?>(
            "--column NAME",
            "The column that holds the labels. Default: label."
        );
        var skipUnknown = command.Option<bool>(
            "--skip-unknown-rows",
            "If a label's row is not in the dataset, skip the label instead of failing."
        );
        var table = TableFlags.AddTo(command);

        return command.Shows(
            session =>
                session.Client.ManualLabels.ImportAsync(
                    session.Get(name),
                    session.Get(file),
                    new LabelFileOptions
                    {
                        Column = session.Get(column),
                        SkipUnknownRows = session.Get(skipUnknown),
                        Table = table(session),
                    },
                    session.Stopping
                ),
            ManualLabelText.Show
        );
    }

    private static Command Export()
    {
        var command = new Command("export", "Write the manual labels to a CSV file.").Examples(
            "oml labeling export spam labels.csv"
        );
        var name = Name(command);
        var file = command.Argument<string>("FILE", "The file to write.");
        var resolved = command.Option<bool>(
            "--resolved",
            "Write one final label per row instead of every person's label. A row is left out if two labels tie for the most votes."
        );

        return command.Runs(async session =>
        {
            var path = session.Get(file);
            OutputFile.RequireFolder(path);
            var bytes = await session.Client.ManualLabels.ExportAsync(
                session.Get(name),
                path,
                session.Get(resolved),
                session.Stopping
            );
            session.Result(new { file = path, bytes }, $"{path}: {ByteSize.Format(bytes)}");
        });
    }

    private static Argument<string> Name(Command command) =>
        command.Argument<string>("LABELING", "The labeling's name.");
}
