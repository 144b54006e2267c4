using System.CommandLine;
using OrleansMl.Client.Code;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Code;

/// <summary><c>oml notebook</c>.</summary>
internal static class NotebookCommand
{
    private const string Example =
        "oml notebook run report.ipynb -p day=2026-12-01 --output out.ipynb";

    public static Command Build() =>
        new Command("notebook", "Run a Jupyter notebook with parameters on the cluster.")
        {
            Run(),
        }.Examples(Example);

    private static Command Run()
    {
        var command = new Command(
            "run",
            "Run a notebook on a compute slot, stream its outputs, and save the executed notebook."
        );
        var arguments = new NotebookArguments(command);
        var output = command.Option<string?>(
            "--output FILE",
            "Write the executed notebook to this file, even if a cell fails."
        );
        var outputs = command.Option<string?>(
            "--output-dir FOLDER",
            "Download the task's output files into this folder."
        );
        var kernel = command.Option<string?>(
            "--kernel NAME",
            "The Jupyter kernel. Default: the notebook's kernel, or python3."
        );
        var cellTimeout = command.Option<string?>(
            "--cell-timeout DURATION",
            "The time limit of each cell, such as 90s or 10m. Default: none."
        );
        var shared = new CodeRunArguments(command);
        output.Aliases.Add("-o");
        kernel.Aliases.Add("-k");
        command.Examples(
            Example,
            "oml notebook run project --entry report.ipynb -f parameters.yaml --detach"
        );

        return command.Runs(async session =>
        {
            var (path, parameters) = await arguments.ReadAsync(session);
            var file = session.Get(output);
            var folder = session.Get(outputs);
            if (session.Get(shared.Detach) && (file ?? folder) is not null)
                throw new InvalidInputException(
                    "--output and --output-dir cannot be combined with --detach. Download the files later with 'oml task download'."
                );
            if (file is not null)
                RequireFolderOf(file);

            var options = new NotebookOptions(shared.Read(session, parameters))
            {
                Kernel = session.Get(kernel),
                CellTimeout = session.Get(cellTimeout) is { } limit
                    ? CodeRunArguments.ReadDuration(limit, cellTimeout.Name)
                    : null,
            };
            if (options.Entry is null && Directory.Exists(path))
                throw new InvalidInputException(
                    $"'{path}' is a folder. Use --entry to choose which of its notebooks to run."
                );

            var task = await session.Client.Code.SubmitNotebookAsync(
                path,
                options,
                session.Stopping
            );
            if (session.Get(shared.Detach))
            {
                session.Result(task, task.Id);
                return ExitCodes.Done;
            }

            task = await CodeFollower.FollowAsync(session, task.Id);
            if (file is not null)
                await DownloadAsync(session, task, file);
            if (folder is not null)
                await CodeFollower.DownloadOutputsAsync(session, task, folder);
            return CodeFollower.Report(session, task);
        });
    }

    // Checked before the run, which may take hours.
    private static void RequireFolderOf(string file)
    {
        if (
            file.Length == 0
            || Directory.Exists(file)
            || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(file)))
        )
            throw new InvalidInputException(
                $"--output: expected a file in an existing folder, got '{file}'."
            );
    }

    private static async Task DownloadAsync(CliSession session, WorkSnapshot task, string file)
    {
        if (task.Files.Any(stored => stored.Name == NotebookTasks.ExecutedFile))
            await session.Client.Work.DownloadAsync(
                task.Id,
                NotebookTasks.ExecutedFile,
                file,
                session.Stopping
            );
        else
            session.Note($"'{file}' was not written, because the task has no executed notebook.");
    }
}
