using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Code;

/// <summary>
/// Times <c>oml notebook run</c> and <c>papermill</c> from start to exit on a trivial notebook, and the delay until each reports a killed
/// kernel. Both use the Python of <c>--python</c>.
/// </summary>
internal static partial class NotebooksBench
{
    private const string KillKernel = """
        import os, time
        print(f"killed at {time.time()}", flush=True)
        time.sleep(0.2)
        os.kill(os.getpid(), 9)
        """;

    private const double SecondsBeforeKill = 0.2;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["ipykernel", "papermill"],
                cancellationToken
            ) is
            { } problem
        )
            return BenchReport.Skipped("notebooks", problem);

        var python = options.Python;
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken,
            "--Code:Environments:default:Python",
            python
        );
        var trivial = WriteNotebook(silo.Folder, "trivial", "print(day)");
        var killed = WriteNotebook(silo.Folder, "killed", KillKernel);
        var output = Path.Combine(silo.Folder, "out.ipynb");
        var oml = Path.GetFullPath("src/OrleansMl.Cli/bin/Release/net11.0/oml");

        List<double> ours = [],
            peer = [],
            ourDelays = [],
            peerDelays = [];
        // The first round warms up the silo and the file cache.
        for (var round = 0; round <= options.Rounds; round++)
        {
            ours.Add((await RunOursAsync(trivial, 0)).Seconds);
            peer.Add((await RunPeerAsync(trivial, 0)).Seconds);
            ourDelays.Add(GetDelay(await RunOursAsync(killed, 138)));
            peerDelays.Add(GetDelay(await RunPeerAsync(killed, 138)));
        }

        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                BenchRow.Against(
                    "trivial notebook",
                    "s",
                    ours[1..],
                    peer[1..],
                    largerIsBetter: false,
                    limit: 0.7
                ),
                BenchRow.Below("killed kernel reported", "s", ourDelays[1..], limit: 2) with
                {
                    Peer = BenchRow.Median(peerDelays[1..]),
                },
            ]
        );

        Task<Run> RunOursAsync(string notebook, int exitCode) =>
            TimeAsync(
                oml,
                [
                    "notebook",
                    "run",
                    notebook,
                    "-p",
                    "day=2026-12-01",
                    "--output",
                    output,
                    "--url",
                    $"{silo.Url}",
                ],
                exitCode,
                cancellationToken
            );

        Task<Run> RunPeerAsync(string notebook, int exitCode) =>
            TimeAsync(
                python,
                ["-m", "papermill", notebook, output, "-p", "day", "2026-12-01", "--log-output"],
                exitCode,
                cancellationToken
            );
    }

    private static double GetDelay(Run run) =>
        (run.EndedAt - DateTimeOffset.UnixEpoch).TotalSeconds
        - double.Parse(
            KilledAt().Match(run.Printed).Groups["time"].Value,
            CultureInfo.InvariantCulture
        )
        - SecondsBeforeKill;

    private static async Task<Run> TimeAsync(
        string program,
        string[] arguments,
        int exitCode,
        CancellationToken cancellationToken
    )
    {
        var time = TimeProvider.System;
        var startedAt = time.GetTimestamp();
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var printed = Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellationToken),
            process.StandardError.ReadToEndAsync(cancellationToken)
        );
        await process.WaitForExitAsync(cancellationToken);

        var run = new Run(
            time.GetElapsedTime(startedAt).TotalSeconds,
            time.GetUtcNow(),
            string.Concat(await printed)
        );
        return process.ExitCode == exitCode
            ? run
            : throw new InvalidOperationException(
                $"{program} exited with {process.ExitCode}, expected {exitCode}: {run.Printed}"
            );
    }

    private static string WriteNotebook(string folder, string name, string code)
    {
        var path = Path.Combine(folder, $"{name}.ipynb");
        File.WriteAllText(
            path,
            $$$"""
            {"nbformat": 4, "nbformat_minor": 4,
             "metadata": {"kernelspec": {"name": "python3", "display_name": "Python 3", "language": "python"}},
             "cells": [
              {"cell_type": "code", "metadata": {"tags": ["parameters"]}, "execution_count": null, "outputs": [], "source": "day = ''"},
              {"cell_type": "code", "metadata": {}, "execution_count": null, "outputs": [], "source": {{{JsonSerializer.Serialize(
                code
            )}}} }]}
            """
        );
        return path;
    }

    [GeneratedRegex(@"killed at (?<time>[0-9.]+)")]
    private static partial Regex KilledAt();

    private sealed record Run(double Seconds, DateTimeOffset EndedAt, string Printed);
}
