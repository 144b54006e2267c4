using OrleansMl.Client;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Runs a job with simulated devices. A job that the simulation submitted never outlives it.</summary>
internal sealed class SimulationRun(
    CliSession session,
    SimulationSpec spec,
    SimulationSource source,
    byte[] secret,
    string? enrolment
)
{
    public async Task<int> JoinAsync(string name)
    {
        var job = await session.Client.Federated.GetAsync(name, session.Stopping);
        return await RunAsync(job);
    }

    public async Task<int> SubmitAsync(string definition)
    {
        // An interrupted request could start the job without this process knowing.
        session.Stopping.ThrowIfCancellationRequested();
        var job = await session.Client.Federated.SubmitSimulatedAsync(
            definition,
            CancellationToken.None
        );
        var code = ExitCodes.Interrupted;
        try
        {
            if (job.Phase is FederatedJobPhase.Cancelled)
            {
                session.Note($"note: resuming job '{job.Spec.Name}', which had been cancelled");
                job = await session.Client.Federated.ResumeAsync(
                    job.Spec.Name,
                    CancellationToken.None
                );
            }
            code = await RunAsync(job);
            return code;
        }
        finally
        {
            if (code == ExitCodes.Interrupted)
                await CancelAsync(job.Spec.Name);
        }
    }

    private async Task<int> RunAsync(FederatedJobSnapshot job)
    {
        var name = job.Spec.Name;
        // The follower prints the notes from the preparation.
        FlText.Notes(session, job with { Notes = null });
        if (job.Phase >= FederatedJobPhase.Succeeded)
            return await ShowEndedAsync(name);

        SimulationRules.Check(spec, job);
        WarnAboutJob(session, spec, job);
        var population = new SimulatedPopulation(
            spec with
            {
                Labels = SimulatedDevices.LabelsFor(job.Spec.Cohort, spec.Labels),
            }
        );
        var sessions = await population.RegisterAsync(
            session.Client,
            name,
            secret,
            enrolment,
            session.Stopping
        );
        if (job.Phase is FederatedJobPhase.Preparing && !session.Json)
            session.Line(FlText.Phase(job.Phase));
        while (job.Phase is FederatedJobPhase.Preparing)
            job = await session.Client.Federated.WaitAsync(name, job.Revision, session.Stopping);
        if (job.Phase >= FederatedJobPhase.Succeeded)
            return await FollowAsync(name, session.Stopping);

        using var trainings = new DeviceTrainings(CreateHost(job), spec, source);
        await trainings.PrepareAsync(sessions[0], name);
        population.Equip(sessions, trainings);
        if (!session.Json)
            session.Line(
                $"{TextFormat.Count(spec.Devices)} devices with {TextFormat.Count(source.Rows.Count)} examples are participating in job {name}"
            );

        var code = await TrainAsync(population, job);
        session.Result(population.Statistics, () =>
            SimulationText.Show(session, population.Statistics)
        );
        return code;
    }

    private SimulationHost CreateHost(FederatedJobSnapshot job) =>
        new(session.Note, System.Environment.ProcessorCount, session.Stopping)
        {
            ReadImage = (hash, token) =>
                session.Client.Datasets.GetImageAsync(
                    source.Dataset!.Value.Name,
                    source.Dataset.Value.Version,
                    hash,
                    token
                ),
            ReadSignature = async () =>
                job.Spec.Model.Start is { } start
                    ? (
                        await session.Client.Models.GetVersionAsync(
                            start.Name,
                            $"{start.Version}",
                            session.Stopping
                        )
                    ).Signature
                    : null,
        };

    private async Task<int> TrainAsync(SimulatedPopulation population, FederatedJobSnapshot job)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(session.Stopping);
        var devices = population.RunAsync(
            job.Spec.Cohort,
            session.Environment.TimeProvider,
            end.Token
        );
        var follow = FollowAsync(job.Spec.Name, end.Token);

        // Devices work until the job has ended, so they finish first only if one of them failed.
        var first = await Task.WhenAny(devices, follow);
        await end.CancelAsync();
        await Task.WhenAll(devices, follow).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        return await follow;
    }

    private Task<int> FollowAsync(string job, CancellationToken cancellationToken) =>
        spec.Running is null
            ? FlFollower.FollowToEndAsync(session, job, eachChange: false, cancellationToken)
            : FlFollower.FollowAsync(session, job, eachChange: false, cancellationToken);

    private async Task CancelAsync(string name)
    {
        try
        {
            var job = await session.Client.Federated.CancelAsync(name, CancellationToken.None);
            if (job.Phase is FederatedJobPhase.Cancelled)
                session.Note($"job '{name}' was cancelled; run the simulation again to resume it");
        }
        catch (OrleansMlException error)
        {
            session.Note(
                $"warning: job '{name}' could not be cancelled; stop it with 'oml federated-job cancel {name}'. {error.Message}"
            );
        }
    }

    /// <summary>Shows the stored results. Submitting the same definition again returns the existing job instead of running it.</summary>
    private async Task<int> ShowEndedAsync(string job)
    {
        var code = await FlFollower.FollowAsync(session, job, eachChange: false, session.Stopping);
        session.Result(new SimulationStatistics(), () => { });
        session.Note(
            $"warning: nothing was simulated, because job '{job}' had already ended. These results are from its earlier run. To simulate again, change 'name' in the job's file."
        );
        return code;
    }

    public static void WarnAboutJob(
        CliSession session,
        SimulationSpec spec,
        FederatedJobSnapshot job
    )
    {
        if (spec.Running is null && job.LastRound is { } last)
            session.Note(
                $"warning: job '{job.Spec.Name}' already exists and continues after round {last.Round}. To start from scratch, change 'name' in the job's file."
            );

        if (SimulationRules.DescribePace(spec, job.Spec) is { } pace)
            session.Note($"note: {pace}");

        if (spec.Devices < job.Spec.Cohort.Quorum)
            session.Note(
                $"warning: 'devices' is {spec.Devices}, but the job's 'cohort.quorum' is {job.Spec.Cohort.Quorum}. No round can succeed unless other devices join. Raise 'devices', or lower the quorum in a job with a new name."
            );
    }
}
