using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Federated.Simulation;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Federated;

internal static class FlCommand
{
    private static readonly SingleResourceCommands One = new(
        "oml federated-job",
        Job,
        "fashion-phones"
    );

    public static Command Build() =>
        new Command("federated-job", "Manage federated learning jobs, which train on devices.")
        {
            FlSubmitCommand.Build(),
            SimulateCommand.Build(),
            List(),
            One.Shows(
                "show",
                "Show a federated job: its round, scores, privacy budget, errors.",
                (session, job) => session.Client.Federated.GetAsync(job, session.Stopping),
                FlText.Show
            ),
            One.Runs(
                "watch",
                "Watch a federated job until it ends. Exit with code 1 if the job does not succeed. With --json, print one line per change.",
                (session, job) =>
                    FlFollower.FollowAsync(session, job, eachChange: true, session.Stopping)
            ),
            Rounds(),
            Update(),
            EnrolCommand.Build(),
            Forget(),
            One.Shows(
                "pause",
                "Pause a job after its current round ends.",
                (session, job) => session.Client.Federated.PauseAsync(job, session.Stopping),
                PrintStatus
            ),
            One.Shows(
                "resume",
                "Resume a paused, failed or cancelled job from its latest weights.",
                (session, job) => session.Client.Federated.ResumeAsync(job, session.Stopping),
                PrintStatus
            ),
            One.Shows(
                "cancel",
                "Cancel a job and discard its current round. The job's latest weights are registered as a model version.",
                async (session, job) =>
                {
                    var response = await session.Client.Federated.CancelAsync(
                        job,
                        session.Stopping
                    );
                    return response.Phase is FederatedJobPhase.Cancelled
                        ? response
                        : throw new ConflictException(
                            $"job {job} cannot be cancelled: it {PhaseText.WithVerb(response.Phase)}."
                        );
                },
                PrintStatus
            ),
            RemoveCommand.For(
                DeletionKinds.FederatedJob,
                "Move a federated job to the trash. Its model versions are kept.",
                "oml federated-job delete my-job"
            ),
        }.Examples(
            "oml federated-job create examples/federated/federated-fashion.yaml --follow",
            "oml federated-job watch fashion-phones",
            "oml federated-job rounds fashion-phones --json"
        );

    private static Command List()
    {
        var command = new Command("list", "List federated jobs, newest first.");
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml federated-job list", "oml federated-job list --json");
        return command.Lists(
            session => session.Client.Federated.ListAsync(session.Get(limit), session.Stopping),
            ("job", j => j.Name),
            ("phase", j => FlText.Phase(j.Phase)),
            ("rounds", j => $"{j.SucceededRounds ?? j.Round}/{j.Rounds}"),
            ("model", j => j.Version?.ToString() ?? j.Model),
            ("submitted", j => TextFormat.Time(j.SubmittedAt)),
            ("error", j => j.Error ?? "")
        );
    }

    private static Command Rounds()
    {
        var command = new Command("rounds", "List a job's finished rounds.");
        var from = command.Option("--from", "First round to show.", otherwise: 1);
        var limit = command.Option(
            "--limit",
            "Maximum number of rounds to show, up to 1,000.",
            otherwise: 100
        );
        var job = Job(command);
        command.Examples("oml federated-job rounds fashion-phones --from 100");
        return command.Shows(
            session =>
                session.Client.Federated.GetRoundsAsync(
                    session.Get(job),
                    session.Get(from),
                    session.Get(limit),
                    session.Stopping
                ),
            FlText.Rounds
        );
    }

    private static Command Update()
    {
        var command = new Command("update", "Change a running job from its next round on.");
        var job = Job(command);
        var config = command.Argument<string>(
            "CONFIG",
            "The job's whole YAML configuration with your changes. Use '-' to read standard input."
        );
        command.Examples("oml federated-job update fashion-phones phones.yaml");
        return command.Shows(
            async session =>
                await session.Client.Federated.UpdateAsync(
                    session.Get(job),
                    await TextFiles.ReadAsync(session, session.Get(config)),
                    session.Stopping
                ),
            (session, changed) =>
            {
                FlText.Notes(session, changed);
                session.Line(
                    $"job {changed.Spec.Name} uses the new settings from its next round on"
                );
            }
        );
    }

    private static Command Forget()
    {
        var command = new Command(
            "forget",
            "Erase a device's labels, history and updates, and keep it out until its app enrols it again."
        );
        var device = command.Argument<long>("DEVICE", "The device's number.");
        command.Examples("oml federated-job forget 42");
        return command.Shows(
            async session => new
            {
                Device = session.Get(device),
                Warning = await session.Client.Federated.ForgetDeviceAsync(
                    session.Get(device),
                    session.Stopping
                ),
            },
            (session, forgotten) =>
            {
                session.Line($"device {forgotten.Device} is forgotten");
                if (forgotten.Warning is { } warning)
                    session.Line($"warning: {warning}");
            }
        );
    }

    private static Argument<string> Job(Command command) =>
        command.Argument<string>("JOB", "The job's name.");

    private static void PrintStatus(CliSession session, FederatedJobSnapshot job) =>
        session.Line(Status(job));

    /// <summary>The job's name and phase as a sentence.</summary>
    internal static string Status(FederatedJobSnapshot job) =>
        $"job {job.Spec.Name} {PhaseText.WithVerb(job.Phase)}"
        + (job.PauseRequested && job.Phase == FederatedJobPhase.Running ? ", pause requested" : "");
}
