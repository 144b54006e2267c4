using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Platform;

namespace OrleansMl.Cli.Operations;

/// <summary><c>oml doctor</c>: has the silo program check this machine, and prints the results.</summary>
internal static class DoctorCommand
{
    public static Command Build()
    {
        var command = new Command(
            "doctor",
            "Check that this machine can run a silo as configured. The command tests the libraries, database and artifact store, and trains a small model on each slot. The command works whether or not the silo is running. Exits with 1 if a check fails."
        );
        var data = command.Option<string?>(
            "--data DIR",
            "The silo's data folder. Default: 'oml-data' if it exists, or else the data folder of the installed service. If the silo is running, the checks use the arguments and environment variables that it was started with."
        );
        var config = command.Option<string?>("--config FILE", "The silo's configuration file.");
        var rest = command.Argument<string[]>(
            "SILO-ARGUMENTS",
            "Extra arguments for the silo. Put the silo's arguments after a double dash, as in '-- --slots cuda:0'.",
            arity: ArgumentArity.ZeroOrMore
        );
        command.Examples(
            "oml doctor",
            "oml doctor --config cluster-config/three-silos/silo-1.json --json",
            "oml doctor -- --slots cuda:0,cuda:1"
        );
        return command.Runs(session =>
            RunAsync(
                session,
                SiloInvocation.Find(
                    session.Get(config),
                    session.Get(data),
                    session.Environment.Variable
                ),
                session.Get(rest) ?? []
            )
        );
    }

    private static async Task<int> RunAsync(CliSession session, SiloInvocation silo, string[] rest)
    {
        var program = SiloLocator.Find(AppContext.BaseDirectory, session.Environment.Variable);
        var start = new ProcessStartInfo(
            program[0],
            [.. program.Skip(1), "--doctor", .. silo.Arguments, .. rest]
        )
        {
            WorkingDirectory = silo.WorkingDirectory,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in silo.Variables)
            start.Environment[name] = value;

        if (!session.Json)
            session.Line($"Checking {silo.Source}");
        using var process = Process.Start(start)!;
        await using var stopping = session.Stopping.Register(() =>
            HostPlatform.Processes.RequestStop(process)
        );
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        var output = await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        session.Stopping.ThrowIfCancellationRequested();

        if (!output.StartsWith('['))
        {
            session.Note((await errors).TrimEnd());
            session.Note(
                $"error: the silo program exited with code {process.ExitCode} and ran no checks."
            );
            return process.ExitCode == ExitCodes.BadInput ? ExitCodes.BadInput : ExitCodes.Failed;
        }

        var checks = JsonSerializer.Deserialize<Check[]>(output, ContractsJson.Options)!;
        var failed = checks.Count(check => !check.Passed);
        session.Result(
            new
            {
                configuration = silo.Source,
                passed = failed == 0,
                checks,
            },
            () =>
            {
                foreach (var check in checks)
                    session.Line($"{StatusOf(check), -7} {check.Name, -15} {check.Detail}");
                session.Line(
                    failed == 0
                        ? $"All {checks.Length} checks passed."
                        : $"{failed} of {checks.Length} checks failed."
                );
            }
        );
        return failed == 0 ? ExitCodes.Done : ExitCodes.Failed;
    }

    private static string StatusOf(Check check) =>
        check switch
        {
            { Passed: false } => "FAILED",
            { IsWarning: true } => "warning",
            _ => "ok",
        };

    private sealed record Check(
        string Name,
        bool Passed,
        string Detail,
        double? ExamplesPerSecond = null,
        bool? IsWarning = null
    );
}
