using System.CommandLine;
using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Cli.Serving;

internal static class BatchCommand
{
    public static Command Build()
    {
        var command = new Command("create", "Score the rows of a dataset with a model.");
        var file = command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the scoring job. Use '-' to read standard input."
        );
        var follow = command.Option<bool>(
            "--follow",
            "Watch the job until it ends. Exit with code 1 if the job does not succeed."
        );
        var id = command.Option<string?>(
            "--job-id ID",
            "Job ID; reusing an ID with the same definition returns the same job. Default: a new ID."
        );
        command.Examples("oml job create examples/serving/batch-scoring.yaml --follow");
        return command.Runs(async session =>
        {
            var path = session.Get(file);
            var text = await TextFiles.ReadAsync(session, path);
            var job = await session.Client.Jobs.SubmitAsync(
                text,
                session.Get(id),
                session.Stopping
            );
            if (session.Get(follow))
                return await FollowAsync(session, job.Id);
            session.Result(job, () =>
            {
                session.Line(JobText.Line(job));
                session.Line($"watch it with: oml job watch {job.Id}");
            });
            return ExitCodes.Done;
        });
    }

    public static async Task<int> FollowAsync(CliSession session, string job)
    {
        InferenceJobSnapshot? last = null;
        await foreach (var seen in session.Client.Jobs.WatchAsync(job, session.Stopping))
        {
            last = seen;
            // The summary below starts with the final status.
            if (
                !session.Json && seen.Phase is InferenceJobPhase.Queued or InferenceJobPhase.Running
            )
                session.Line(JobText.Line(seen));
        }
        session.Result(last, () => JobText.Show(session, last!));
        return last!.Phase is InferenceJobPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;
    }
}
