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
            "Test this machine's libraries, database and artifact store, and train a small model on each slot, with or without a running silo. Exit with code 1 if a check fails."
        );
        var data = command.Option<string?>(
            "--data DIR",
            "The silo's data folder. Default: 'oml-data' if it exists, or else the data folder of the installed service. If the silo is running, the checks use the arguments and environment variables that it was started with."
        );
        var config = command.Option<string?>("--config FILE", "The silo's configuration file.");
        var gpu = command.Option<bool>(
            "--gpu",
            "Also run each kind of GPU work on each GPU, compare its results and speed with the CPU's, and write a report. Without GPUs in the silo's settings, it checks those that it finds."
        );
        var report = command.Option<string?>(
            "--report FILE",
            $"The report of --gpu, in Markdown. Default: '{GpuDoctorReport.DefaultFile}'."
        );
        var rest = command.Argument<string[]>(
            "SILO-ARGUMENTS",
            "Extra arguments for the silo. Put the silo's arguments after a double dash, as in '-- --slots cuda:0'.",
            arity: ArgumentArity.ZeroOrMore
        );
        command.Examples(
            "oml doctor",
            "oml doctor --config cluster-config/three-silos/silo-1.json --json",
            "oml doctor -- --slots cuda:0,cuda:1",
            "oml doctor --gpu"
        );
        return command.Runs(session =>
            RunAsync(
                session,
                SiloInvocation.Find(
                    session.Get(config),
                    session.Get(data),
                    session.Environment.Variable
                ),
                session.Get(rest) ?? [],
                ReportPath(session.Get(gpu), session.Get(report))
            )
        );
    }

    private static string? ReportPath(bool gpu, string? file)
    {
        if (gpu)
            return Path.GetFullPath(file ?? GpuDoctorReport.DefaultFile);
        return file is null ? null : throw new InvalidInputException("--report needs --gpu.");
    }

    /// <summary>Runs the checks. With the path of a report, they include those of the GPUs.</summary>
    private static async Task<int> RunAsync(
        CliSession session,
        SiloInvocation silo,
        string[] rest,
        string? report
    )
    {
        var program = SiloLocator.Find(AppContext.BaseDirectory, session.Environment.Variable);
        var start = new ProcessStartInfo(
            program[0],
            [
                .. program.Skip(1),
                report is null ? "--doctor" : "--doctor-gpu",
                .. silo.Arguments,
                .. rest,
            ]
        )
        {
            WorkingDirectory = silo.WorkingDirectory,
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in silo.Variables)
            start.Environment[name] = value;

        if (!session.Json)
            session.Line($"Checking {silo.Source}");
        var (exitCode, output, errors) = await ChildProcess.RunGracefullyAsync(
            start,
            session.Stopping
        );

        if (!output.StartsWith('['))
        {
            session.Note(errors.TrimEnd());
            session.Note($"error: the silo program exited with code {exitCode} and ran no checks.");
            return exitCode == ExitCodes.BadInput ? ExitCodes.BadInput : ExitCodes.Failed;
        }

        var checks = JsonSerializer.Deserialize<NodeCheck[]>(output, ContractsJson.Options)!;
        Print(session, silo, checks);
        var isSaved =
            report is null || await GpuDoctorReport.TryWriteAsync(session, report, checks);
        return isSaved && checks.All(check => check.Passed) ? ExitCodes.Done : ExitCodes.Failed;
    }

    private static void Print(CliSession session, SiloInvocation silo, NodeCheck[] checks)
    {
        var failed = checks.Count(check => !check.Passed);
        var width = checks.Select(check => check.Name.Length).Append(15).Max();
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
                    session.Line(
                        $"{check.Status(), -7} {check.Name.PadRight(width)} {check.Detail}"
                    );
                session.Line(
                    failed == 0
                        ? $"All {checks.Length} checks passed."
                        : $"{failed} of {checks.Length} checks failed."
                );
            }
        );
    }
}
