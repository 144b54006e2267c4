using System.CommandLine;

namespace OrleansMl.Cli.Code;

/// <summary><c>oml task logs</c>.</summary>
internal static class LogsCommand
{
    public static Command Build()
    {
        var command = new Command("logs", "Print the output of a script or notebook.");
        var id = command.Argument<string>("TASK", "The task's ID.");
        var follow = command.Option<bool>(
            "--follow",
            "Stream the output until the task ends, then exit with the task's exit code."
        );
        command.Examples("oml task logs TASK --follow");
        return command.Runs(async session =>
        {
            if (session.Get(follow))
                return CodeFollower.Report(
                    session,
                    await CodeFollower.FollowAsync(session, session.Get(id))
                );

            var pages = session.Client.Code.ReadLogsAsync(session.Get(id), session.Stopping);
            if (session.Json)
                await session.ListAsync(pages);
            else
                await CodeFollower.CopyAsync(session, pages);
            return ExitCodes.Done;
        });
    }
}
