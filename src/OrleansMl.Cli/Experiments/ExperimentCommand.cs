using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Experiments;

/// <summary><c>oml experiment</c>.</summary>
internal static class ExperimentCommand
{
    public static Command Build() =>
        new Command(
            "experiment",
            "Manage experiments. To filter and compare their runs, use 'oml tracked-run'."
        )
        {
            List(),
            Show(),
            RemoveCommand.For(
                DeletionKinds.Experiment,
                "Move an experiment to the trash, with its tracked runs and logged models.",
                "oml experiment delete churn"
            ),
        }.Examples("oml experiment list", "oml experiment show churn");

    private static Command List() =>
        new Command("list", "List experiments, newest first.")
            .Examples("oml experiment list")
            .Lists(
                session => session.Client.Experiments.ListAsync(session.Stopping),
                ("experiment", experiment => RunTableText.Printable(experiment.Name)),
                ("id", experiment => experiment.Id),
                ("created", experiment => TextFormat.Time(experiment.CreatedAt))
            );

    private static Command Show()
    {
        var command = new Command("show", "Show an experiment's newest runs.");
        var name = command.Argument<string>("NAME", "The experiment's name.");
        command.Examples("oml experiment show churn");
        return TrackedRunCommand.ListsRuns(command, session => [session.Get(name)]);
    }
}
