using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>A silo as a process of its own, on free ports.</summary>
internal sealed class SiloProcess : IDisposable
{
    private readonly Process _process;

    private SiloProcess(Process process) => _process = process;

    public required Uri Url { get; init; }

    public required long Incarnation { get; init; }

    /// <summary>Starts a silo and waits until it says that it is up.</summary>
    public static Task<SiloProcess> StartAsync(string directory, params string[] args) =>
        UpAsync(directory, Launch([.. Line(directory, args)]));

    /// <summary>Starts this test program as a silo with the counting task registered.</summary>
    public static Task<SiloProcess> StartCountingAsync(string directory, params string[] args) =>
        UpAsync(directory, Launch(["silo", .. Line(directory, args)], "OrleansMl.Silo.Tests.dll"));

    private static string[] Line(string directory, string[] args) =>
        [
            "--data",
            directory,
            .. args.Contains("--url") ? Array.Empty<string>() : ["--url", "http://127.0.0.1:0"],
            .. args,
        ];

    private static async Task<SiloProcess> UpAsync(string directory, Process process)
    {
        process.ErrorDataReceived += (_, _) => { };
        process.BeginErrorReadLine();
        var lines = new List<string>();
        while (
            await process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken)
                is { } line
        )
        {
            lines.Add(line);
            if (!line.Contains(" is up with roles ", StringComparison.Ordinal))
                continue;
            // Drain the pipe, or the silo would block.
            _ = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
            using var record = JsonDocument.Parse(
                await File.ReadAllTextAsync(
                    Path.Combine(directory, "silo.json"),
                    TestContext.Current.CancellationToken
                )
            );
            Assert.Equal(process.Id, record.RootElement.GetProperty("processId").GetInt32());
            return new SiloProcess(process)
            {
                Url = new Uri(record.RootElement.GetProperty("url").GetString()!),
                Incarnation = record.RootElement.GetProperty("incarnation").GetInt64(),
            };
        }

        // The shutdown logs many errors of its own, which would bury the cause.
        var cause = lines.FindIndex(line =>
            line.Contains("\"LogLevel\":\"Error\"", StringComparison.Ordinal)
        );
        throw new InvalidOperationException(
            $"The silo ended before it was up:\n{string.Join('\n', cause < 0 ? lines : lines.Take(cause + 2))}"
        );
    }

    /// <summary>Runs a silo that is expected to reject its settings, on a free port.</summary>
    public static Task<(int ExitCode, string Output)> RunInAsync(
        string directory,
        params string[] args
    ) => RunAsync(Line(directory, args));

    /// <summary>Runs a silo that is expected to exit.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] args)
    {
        using var process = Launch(args);
        var output = process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (process.ExitCode, await output + await errors);
    }

    /// <summary>Sends SIGTERM and returns the exit code.</summary>
    public async Task<int> StopAsync()
    {
        using (var kill = Process.Start("sh", ["-c", $"kill -TERM {_process.Id}"]))
            await kill.WaitForExitAsync(TestContext.Current.CancellationToken);
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return _process.ExitCode;
    }

    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
    }

    public void Dispose()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
    }

    private static Process Launch(string[] args, string program = "OrleansMl.Silo.dll") =>
        Process.Start(
            new ProcessStartInfo(
                WorkerLocation.FindDotnet(),
                [Path.Combine(AppContext.BaseDirectory, program), .. args]
            )
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                UseShellExecute = false,
            }
        )!;
}
