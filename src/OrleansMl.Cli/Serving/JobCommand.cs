using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Models;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Serving;

internal static class JobCommand
{
    private static readonly SingleResourceCommands One = new(
        "oml job",
        Id,
        "01jd3k8v9x2m4n6p8q0r1s2t3v"
    );

    public static Command Build() =>
        new Command(
            "job",
            "Score datasets or large requests in the background, and download the results."
        )
        {
            BatchCommand.Build(),
            Predict(),
            List(),
            One.Shows(
                "show",
                "Show a job.",
                (session, job) => session.Client.Jobs.GetAsync(job, session.Stopping),
                JobText.Show
            ),
            One.Runs(
                "watch",
                "Watch a job until it ends. Exit with code 1 if the job does not succeed.",
                BatchCommand.FollowAsync
            ),
            One.Shows(
                "cancel",
                "Stop a job.",
                async (session, job) =>
                {
                    var response = await session.Client.Jobs.CancelAsync(job, session.Stopping);
                    return response.Phase is InferenceJobPhase.Cancelled || response.CancelRequested
                        ? response
                        : throw new ConflictException(
                            $"job {job} cannot be cancelled: it {PhaseText.WithVerb(response.Phase)}."
                        );
                },
                (session, job) => session.Line(JobText.Line(job))
            ),
            Download(),
            RemoveCommand.For(
                DeletionKinds.Job,
                "Move a scoring job and its results to the trash. Its output dataset is kept.",
                "oml job delete my-job"
            ),
        }.Examples(
            "oml job create scoring.yaml --follow",
            "oml job watch JOB",
            "oml job download JOB response.json"
        );

    private static Command Predict()
    {
        var command = new Command("predict", "Run a prediction request in the background.");
        var model = command.Argument<string>("MODEL", "The model, as name or name@reference.");
        var file = command.Argument<string>(
            "FILE",
            "An Open Inference Protocol request in JSON format."
        );
        command.Examples("oml job predict fashion@champion request.json");
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            var job = await session.Client.Jobs.SubmitRequestAsync(
                name,
                await File.ReadAllBytesAsync(session.Get(file), session.Stopping),
                reference,
                cancellationToken: session.Stopping
            );
            session.Result(job, JobText.Line(job));
        });
    }

    private static Command List()
    {
        var command = new Command("list", "List jobs, newest first.");
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml job list");
        return command.Lists(
            session => session.Client.Jobs.ListAsync(session.Get(limit), session.Stopping),
            ("job", j => j.Id),
            ("phase", j => JobText.Phase(j.Phase)),
            ("model", j => $"{j.Model}"),
            ("dataset", j => $"{j.Dataset}"),
            ("rows", j => $"{TextFormat.Count(j.RowsDone)}/{TextFormat.Count(j.Rows)}"),
            ("output", j => $"{j.ResultDataset}"),
            ("submitted", j => TextFormat.Time(j.SubmittedAt))
        );
    }

    private static Command Download()
    {
        var command = new Command("download", "Download a job's result.");
        var id = Id(command);
        var target = command.Argument<string>(
            "TARGET",
            "Where to save the result. The result of a single prediction request is saved as one JSON file. The result for a dataset is saved as a folder of Parquet files."
        );
        command.Examples("oml job download JOB response.json", "oml job download JOB scored/");
        return command.Runs(async session =>
        {
            var jobs = session.Client.Jobs;
            var name = session.Get(id);
            var path = session.Get(target);
            var job = await jobs.GetAsync(name, session.Stopping);
            var bytes = 0L;
            if (job.Spec.Dataset is null)
                bytes = await jobs.SaveResultAsync(name, path, session.Stopping);
            else
            {
                if (job.Phase is not InferenceJobPhase.Succeeded)
                {
                    session.Note($"error: {JobText.Line(job)}");
                    return ExitCodes.Conflict;
                }
                Directory.CreateDirectory(path);
                var parts = job.Chunks.Count(chunk => chunk.Artifact is not null);
                for (var part = 0; part < parts; part++)
                    bytes += await jobs.DownloadPartAsync(
                        name,
                        part,
                        Path.Combine(path, $"{part:00000}.parquet"),
                        session.Stopping
                    );
            }
            session.Result(new { target = path, bytes }, $"{path}: {ByteSize.Format(bytes)}");
            return ExitCodes.Done;
        });
    }

    private static Argument<string> Id(Command command) =>
        command.Argument<string>("JOB", "The job's id.");
}
