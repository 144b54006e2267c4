using System.CommandLine;
using System.Security.Cryptography;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Federated.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary><c>oml fl simulate</c>.</summary>
internal static class SimulateCommand
{
    private const int SecretBytes = 32;

    public static Command Build()
    {
        var command = new Command(
            "simulate",
            "Run a federated job with simulated devices, which use the same protocol as real devices. Exit with code 1 if the job does not succeed."
        );
        var config = command.Argument<string>(
            "CONFIG",
            "A YAML file that describes the simulation: the job, the data and the devices' behavior."
        );
        var secret = command.Option<string?>(
            "--devices FILE",
            "A file with the secret that is used to generate the simulated devices' credentials. Pass the same file in a later run to simulate the same devices again. The file is created if it does not exist. By default, each run simulates new devices."
        );
        var enrolment = command.Option<string?>(
            "--enrolment TOKEN",
            "The enrolment token for new devices. Default: the OML_ENROLMENT environment variable. If that variable is not set, the command creates a token that is valid for one hour. Creating a token requires an API key with the Operate permission. On localhost, you need a token only if the cluster uses API keys."
        );
        command.Examples(
            "oml train examples/federated-start.yaml --follow && oml fl simulate examples/simulate-fashion.yaml",
            "oml fl simulate examples/simulate-attack.yaml --devices phones.key"
        );
        return command.Runs(session =>
            RunAsync(
                session,
                session.Get(config),
                session.Get(secret),
                session.Get(enrolment) ?? session.Environment.Variable("OML_ENROLMENT")
            )
        );
    }

    private static async Task<int> RunAsync(
        CliSession session,
        string config,
        string? secretFile,
        string? enrolment
    )
    {
        var spec = SimulationDocument.Parse(await File.ReadAllTextAsync(config, session.Stopping));
        var folder = Path.GetDirectoryName(Path.GetFullPath(config))!;
        var secret = await SecretAsync(secretFile, session.Stopping);
        var examples = spec.Data.Dataset is null
            ? await SimulationExamples.ReadFilesAsync(spec.Data, folder, session.Stopping)
            : await SimulationExamples.ReadDatasetAsync(
                session.Client,
                spec.Data,
                spec.Partition.Column,
                session.Stopping
            );
        var definition = spec.Job is null
            ? ""
            : await File.ReadAllTextAsync(Path.Combine(folder, spec.Job), session.Stopping);

        // Check the partition and get the token first, so that a failure leaves no job running.
        examples.CheckPartition(spec);
        if (string.IsNullOrEmpty(enrolment) && session.ClientOptions().ApiKey is { Length: > 0 })
        {
            var name = spec.Running ?? FederatedDocument.Parse(definition).Name;
            enrolment = await SimulationEnrolment.CreateAsync(session, spec, name, secret);
        }

        var job = spec.Running is { } running
            ? await session.Client.Federated.GetAsync(running, session.Stopping)
            : await session.Client.Federated.SubmitAsync(definition, session.Stopping);
        FlText.Notes(session, job);
        if (job.Phase >= FederatedJobPhase.Succeeded)
            return await ShowEndedAsync(session, job.Spec.Name);

        WarnAboutJob(session, spec, job);
        var signature = await FindSignatureAsync(session, job);
        var classes = signature?.ClassLabels ?? [];
        if (signature is not null && spec.Data.Dataset is not null)
            examples = MatchInputs(session, examples, signature);
        var tally = new SimulationStatistics();
        var population = new SimulatedPopulation(spec, tally);
        await population.RegisterAsync(
            session.Client,
            job.Spec.Name,
            examples.Deal(spec, classes, population.Attackers),
            spec.Attack.Backdoor is { } trigger ? examples.Probe(trigger, classes) : null,
            secret,
            enrolment,
            session.Stopping
        );
        if (!session.Json)
            session.Line(
                $"{TextFormat.Count(spec.Devices)} devices with {TextFormat.Count(examples.Count)} examples are participating in job {job.Spec.Name}"
            );
        using var end = CancellationTokenSource.CreateLinkedTokenSource(session.Stopping);
        var devices = population.RunAsync(
            job.Spec.Cohort,
            session.Environment.TimeProvider,
            end.Token
        );
        var follow = FlFollower.FollowAsync(session, job.Spec.Name, eachChange: false, end.Token);
        // Devices go on until the job has ended; if they end before, something is wrong with them.
        var first = await Task.WhenAny(devices, follow);
        await end.CancelAsync();
        if (first == devices)
            await devices;
        await devices.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var code = await follow;
        if (session.Json)
            session.Result(tally, () => { });
        else
            tally.Show(session);
        return code;
    }

    /// <summary>Shows the stored results. Submitting the same definition again returns the existing job instead of running it.</summary>
    private static async Task<int> ShowEndedAsync(CliSession session, string job)
    {
        var code = await FlFollower.FollowAsync(session, job, eachChange: false, session.Stopping);
        session.Result(new SimulationStatistics(), () => { });
        session.Note(
            $"warning: nothing was simulated, because job '{job}' had already ended. These results are from its earlier run. To simulate again, change 'name' in the job's file."
        );
        return code;
    }

    private static void WarnAboutJob(
        CliSession session,
        SimulationSpec spec,
        FederatedJobSnapshot job
    )
    {
        if (spec.Running is null && job.LastRound is { } last)
            session.Note(
                $"warning: job '{job.Spec.Name}' already exists and continues after round {last.Round}. To start from scratch, change 'name' in the job's file."
            );

        if (spec.Devices < job.Spec.Cohort.Quorum)
            session.Note(
                $"warning: 'devices' is {spec.Devices}, but the job's 'cohort.quorum' is {job.Spec.Cohort.Quorum}. No round can succeed unless other devices join. Raise 'devices', or lower the quorum in a job with a new name."
            );
    }

    /// <summary>Puts the columns in the model's order, because devices feed the model by position.</summary>
    private static SimulationExamples MatchInputs(
        CliSession session,
        SimulationExamples examples,
        ModelSignature signature
    )
    {
        string[] names = [.. signature.Inputs.Select(input => input.Column ?? input.Name)];
        if (examples.Reorder(names) is { } reordered)
            return reordered;

        session.Note(
            $"note: the column names in 'data.inputs' differ from the model's input names, so the columns are matched by position. The model's inputs are, in order: {string.Join(", ", names)}."
        );
        return examples;
    }

    private static async Task<ModelSignature?> FindSignatureAsync(
        CliSession session,
        FederatedJobSnapshot job
    )
    {
        if (job.Spec.Model.Start is not { } start)
            return null;
        var version = await session.Client.Models.GetVersionAsync(
            start.Name,
            $"{start.Version}",
            session.Stopping
        );
        return version.Signature;
    }

    private static async Task<byte[]> SecretAsync(string? file, CancellationToken cancellationToken)
    {
        if (file is not null && File.Exists(file))
            return await File.ReadAllBytesAsync(file, cancellationToken);
        var secret = RandomNumberGenerator.GetBytes(SecretBytes);
        if (file is not null)
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
            };
            if (!OperatingSystem.IsWindows())
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            await using var stream = new FileStream(file, options);
            await stream.WriteAsync(secret, cancellationToken);
        }
        return secret;
    }
}
