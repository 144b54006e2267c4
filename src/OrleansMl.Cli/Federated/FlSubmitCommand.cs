using System.CommandLine;

namespace OrleansMl.Cli.Federated;

internal static class FlSubmitCommand
{
    public static Command Build()
    {
        var command = new Command(
            "create",
            "Submit a federated job. Resubmitting the same configuration returns the same job."
        );
        var config = command.Argument<string>(
            "CONFIG",
            "The job's YAML configuration file. Use '-' to read standard input."
        );
        var follow = command.Option<bool>(
            "--follow",
            "Watch the job until it ends. Exit with code 1 if the job does not succeed."
        );
        follow.Aliases.Add("-f");
        command.Examples(
            "oml federated-job create examples/federated/federated-fashion.yaml --follow",
            "sed 's/rounds: 50/rounds: 5/' phones.yaml | oml federated-job create -"
        );
        return command.Runs(async session =>
        {
            var path = session.Get(config);
            var yaml = await TextFiles.ReadAsync(session, path);
            var job = await session.Client.Federated.SubmitAsync(yaml, session.Stopping);
            FlText.Notes(session, job);
            if (session.Get(follow))
                return await FlFollower.FollowAsync(
                    session,
                    job.Spec.Name,
                    eachChange: false,
                    session.Stopping
                );
            session.Result(job, () =>
            {
                session.Line(
                    FlCommand.Status(job)
                        + (
                            job.Spec.Stop.Rounds == 0
                                ? ""
                                : $", for model {job.Spec.Model.RegisterAs}"
                        )
                );
                session.Line($"watch it with: oml federated-job watch {job.Spec.Name}");
            });
            return ExitCodes.Done;
        });
    }
}
