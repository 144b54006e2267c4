using System.CommandLine;
using System.Security.Cryptography;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Parsing;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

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
        var cluster = command.Option<bool>(
            "--cluster",
            "Run the devices on the cluster's compute slots, as a task that continues if this command is interrupted. The key 'compute' in CONFIG implies this option."
        );
        var detach = command.Option<bool>(
            "--detach",
            "Like --cluster, but print the task's ID and return."
        );
        command.Examples(
            "oml train examples/federated/federated-start.yaml --follow && oml federated-job simulate examples/federated/simulate-fashion.yaml",
            "oml federated-job simulate examples/federated/simulate-attack.yaml --devices phones.key"
        );
        return command.Runs(async session =>
        {
            var path = Path.GetFullPath(session.Get(config));
            var text = await TextFiles.ReadAsync(session, session.Get(config));
            var spec = SimulationDocument.Parse(text);
            var folder = Path.GetDirectoryName(path)!;
            var devices = await SecretAsync(session.Get(secret), session.Stopping);
            var token = session.Get(enrolment) ?? session.Environment.Variable("OML_ENROLMENT");
            if (spec.Compute is null && !session.Get(cluster) && !session.Get(detach))
                return await RunAsync(session, spec, folder, devices, token);

            var request = new SimulationRequest
            {
                Simulation = text,
                Job = await ReadJobAsync(spec, folder, session.Stopping),
                EnrolmentToken = token,
                Fleet = session.Get(secret) is null
                    ? null
                    : Convert.ToHexStringLower(SHA256.HashData(devices)),
            };
            return await new ClusterSimulation(session).RunAsync(request, session.Get(detach));
        });
    }

    private static async Task<string?> ReadJobAsync(
        SimulationSpec spec,
        string folder,
        CancellationToken cancellationToken
    ) =>
        spec.Job is null
            ? null
            : StrictText.Decode(
                await File.ReadAllBytesAsync(Path.Combine(folder, spec.Job), cancellationToken),
                spec.Job
            );

    private static async Task<int> RunAsync(
        CliSession session,
        SimulationSpec spec,
        string folder,
        byte[] secret,
        string? enrolment
    )
    {
        var source = spec.Data.Dataset is null
            ? await LocalSources.ReadFilesAsync(spec.Data, folder, session.Stopping)
            : await LocalSources.ReadDatasetAsync(session, spec.Data);
        var definition = await ReadJobAsync(spec, folder, session.Stopping) ?? "";

        // Check the partition and get the token first, so that a failure creates no job.
        SimulationExamples.CheckPartition(spec, source);
        if (string.IsNullOrEmpty(enrolment) && session.ClientOptions().ApiKey is { Length: > 0 })
        {
            var name = spec.Running ?? FederatedDocument.Parse(definition).Name;
            enrolment = await SimulationEnrolment.CreateAsync(session, spec, name, secret);
        }

        var run = new SimulationRun(session, spec, source, secret, enrolment);
        return spec.Running is { } running
            ? await run.JoinAsync(running)
            : await run.SubmitAsync(definition);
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
