using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Diagnostics.TensorBoard;

namespace OrleansMl.Cli.Training;

/// <summary><c>oml run export</c>.</summary>
internal static class RunExportCommand
{
    private const int MaxRuns = 100;

    public static Command Build()
    {
        var command = new Command(
            "export",
            "Export the curves, histograms and graphs of runs in TensorBoard's format."
        );
        var ids = command.Argument<string[]>(
            "RUNS",
            $"The runs' IDs. Default: the newest {MaxRuns} runs.",
            arity: ArgumentArity.ZeroOrMore
        );
        var folder = command.Option<string>(
            "--tensorboard DIR",
            "The log directory. Each run is written to a subdirectory named after the run's ID."
        );
        folder.Required = true;
        command.Examples(
            "oml run export RUN1 RUN2 --tensorboard logs",
            "oml run export --tensorboard logs"
        );
        return command.Runs(async session =>
        {
            var directory = session.Get(folder);
            if (string.IsNullOrWhiteSpace(directory) || File.Exists(directory))
                throw new InvalidInputException(
                    $"--tensorboard: expected a new or existing directory, got '{directory}'."
                );

            var runs = await FindAsync(session, session.Get(ids) ?? []);
            List<string> files = [];
            foreach (var run in runs)
            {
                files.Add(
                    Path.Combine(
                        Directory.CreateDirectory(Path.Combine(directory, run.Id.Value)).FullName,
                        TensorBoardExport.FileName
                    )
                );
                await session.Client.Runs.DownloadTensorBoardAsync(
                    run.Id,
                    files[^1],
                    session.Stopping
                );
                if (run.Diagnostics?.History is null)
                    session.Note(
                        $"note: run {run.Id} has only curves, because it has not ended or has no diagnostics"
                    );
            }
            session.Result(
                new { files },
                $"exported {runs.Count} {(runs.Count == 1 ? "run" : "runs")}; view with: tensorboard --logdir {directory}"
            );
        });
    }

    /// <summary>Finds all runs first, so that a wrong ID leaves nothing behind.</summary>
    private static async Task<List<TrainingRunSnapshot>> FindAsync(
        CliSession session,
        string[] given
    )
    {
        var ids =
            given.Length > 0
                ? [.. given.Distinct().Select(RunsCommand.Id)]
                : await session
                    .Client.Runs.ListAsync(null, MaxRuns, session.Stopping)
                    .Select(run => run.Id)
                    .ToListAsync(session.Stopping);
        if (given.Length == 0 && ids.Count == MaxRuns)
            session.Note(
                $"note: only the newest {MaxRuns} runs are exported; name older ones by their IDs"
            );

        List<TrainingRunSnapshot> runs = [];
        foreach (var id in ids)
            runs.Add(await session.Client.Runs.GetAsync(id, session.Stopping));
        return runs;
    }
}
