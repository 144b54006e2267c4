using System.CommandLine;
using OrleansMl.Client.Code;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Code;

/// <summary><c>oml script</c>.</summary>
internal static class ScriptCommand
{
    public static Command Build() =>
        new Command("script", "Run your own Python script or C# program on the cluster.")
        {
            Run(),
        }.Examples("oml script run train.py -- --epochs 10");

    private static Command Run()
    {
        var command = new Command(
            "run",
            "Run a script on a compute slot, stream its output, and exit with its exit code."
        );
        var path = command.Argument<string>(
            "PATH",
            "A Python script, a C# file-based program, or a folder that contains the script or program."
        );
        var arguments = command.Argument<string[]>("ARGS", "The script's arguments, after '--'.");
        arguments.Arity = ArgumentArity.ZeroOrMore;
        var workers = command.Option<int?>(
            "--workers",
            "Number of parallel processes. Each process runs in its own compute slot, with the same environment variables that torchrun sets."
        );
        var outputs = command.Option<string?>(
            "--output-dir FOLDER",
            "Download the task's output files into this folder."
        );
        var shared = new CodeRunArguments(command);
        command.Examples(
            "oml script run train.py --dataset iris -- --epochs 10",
            "oml script run project --entry train.py --workers 4 --accelerator cuda --detach"
        );

        return command.Runs(async session =>
        {
            var scriptArguments = session.Get(arguments) ?? [];
            RequireSeparator(session, scriptArguments);
            if (session.Get(shared.Detach) && session.Get(outputs) is not null)
                throw new InvalidInputException(
                    "--output-dir cannot be combined with --detach. Download the files later with 'oml task download'."
                );

            var options = new ScriptOptions(shared.Read(session, []))
            {
                Arguments = scriptArguments,
                Workers = session.Get(workers),
            };
            var task = await session.Client.Code.SubmitScriptAsync(
                session.Get(path),
                options,
                session.Stopping
            );
            if (session.Get(shared.Detach))
            {
                session.Result(task, task.Id);
                return ExitCodes.Done;
            }

            task = await CodeFollower.FollowAsync(session, task.Id);
            if (session.Get(outputs) is { } folder)
                await CodeFollower.DownloadOutputsAsync(session, task, folder);
            return CodeFollower.Report(session, task);
        });
    }

    // Without this check, a misspelt option of this command would be passed to the script.
    private static void RequireSeparator(CliSession session, string[] arguments)
    {
        var afterSeparator = session
            .Arguments.Tokens.SkipWhile(token => token.Value != "--")
            .Skip(1)
            .Count();
        if (arguments.Length > afterSeparator)
            throw new InvalidInputException(
                $"'{arguments[0]}' is not an option of 'oml script run'. Put the script's own arguments after '--'."
            );
    }
}
