using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Labeling;

/// <summary><c>oml labeling</c>.</summary>
internal static class LabelingCommand
{
    private const string Example = "spam";

    private static readonly SingleResourceCommands One = new("oml labeling", Name, Example);

    public static Command Build()
    {
        var command = new Command(
            "labeling",
            "Label a dataset's rows with labeling functions and by hand."
        );
        Command[] subcommands =
        [
            Create(),
            List(),
            Show(),
            Analyze(),
            Apply(),
            .. Manual.ManualLabelCommands.All(),
            Delete(),
        ];
        foreach (var subcommand in subcommands)
            command.Add(subcommand);

        return command.Examples(
            $"oml labeling create {Example} labeling.yaml",
            $"oml labeling analyze {Example}",
            $"oml labeling apply {Example}"
        );
    }

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Create or update a labeling definition, which lists the classes and labeling functions for a dataset."
        );
        var name = Name(command);
        var file = command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the classes and labeling functions. Use '-' to read standard input."
        );
        command.Examples($"oml labeling create {Example} labeling.yaml");
        return command.Shows(
            async session =>
                await session.Client.Labelings.SaveAsync(
                    session.Get(name),
                    await TextFiles.ReadAsync(session, session.Get(file)),
                    session.Stopping
                ),
            LabelingText.Show
        );
    }

    private static Command List()
    {
        var command = new Command("list", "List labelings, newest first.");
        var search = command.Argument<string[]>(
            "WORD",
            "Words to search for in the name, dataset, classes, functions and description of each labeling definition.",
            arity: ArgumentArity.ZeroOrMore
        );
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml labeling list", "oml labeling list link");
        return command.Lists(
            session =>
                session.Client.Labelings.ListAsync(
                    session.Get(search) is { Length: > 0 } words ? string.Join(' ', words) : null,
                    session.Get(limit),
                    session.Stopping
                ),
            ("labeling", each => $"{each.Name}@{each.Version}"),
            ("dataset", each => each.Dataset),
            ("classes", each => LabelingText.Names(each.Classes)),
            ("functions", each => LabelingText.Names(each.Functions)),
            ("description", each => LabelingText.OneLine(each.Description))
        );
    }

    private static Command Show() =>
        One.Shows(
            "show",
            "Show a labeling definition, including the version of each labeling function.",
            (session, reference) =>
                reference.Split('@') is [var name, var number]
                && int.TryParse(number, out var version)
                    ? session.Client.Labelings.GetAsync(name, version, session.Stopping)
                    : session.Client.Labelings.GetAsync(
                        reference,
                        cancellationToken: session.Stopping
                    ),
            LabelingText.Show
        );

    private static Command Analyze()
    {
        var command = new Command(
            "analyze",
            "Show each labeling function's coverage, overlaps, conflicts and accuracy, with example rows."
        );
        var name = Name(command);
        var dataset = Dataset(command);
        var examples = command.Option(
            "--examples",
            "Number of example rows per function, 0 to 100.",
            otherwise: 2
        );
        var function = command.Option<string?>(
            "--function NAME",
            "Show example rows only for this function."
        );
        command.Examples(
            $"oml labeling analyze {Example}",
            $"oml labeling analyze {Example} --function has_link --examples 20"
        );
        return command.Shows(
            session =>
                session.SpinAsync(
                    "analyzing",
                    session.Client.Labelings.AnalyzeAsync(
                        session.Get(name),
                        session.Get(dataset),
                        session.Get(examples),
                        session.Get(function),
                        session.Stopping
                    )
                ),
            LabelingText.Show
        );
    }

    private static Command Apply()
    {
        var command = new Command(
            "apply",
            "Combine the labeling functions' votes into probabilistic labels, and save them as a dataset version."
        );
        var name = Name(command);
        var dataset = Dataset(command);
        command.Examples($"oml labeling apply {Example}");
        return command.Shows(
            session =>
                session.SpinAsync(
                    "labeling",
                    session.Client.Labelings.ApplyAsync(
                        session.Get(name),
                        session.Get(dataset),
                        session.Stopping
                    )
                ),
            LabelingText.Show
        );
    }

    private static Command Delete()
    {
        var command = new Command(
            "delete",
            "Move a labeling definition and its manual labels to the trash. Labeled datasets are kept."
        );
        var name = Name(command);
        command.Examples($"oml labeling delete {Example}");
        return command.Deletes(DeletionKinds.Labeling, name);
    }

    private static Option<string?> Dataset(Command command) =>
        command.Option<string?>(
            "--dataset NAME",
            "The dataset version to use, as NAME or NAME@VERSION. Default: the dataset named in the labeling definition."
        );

    private static Argument<string> Name(Command command) =>
        command.Argument<string>("LABELING", "The labeling's name.");
}
