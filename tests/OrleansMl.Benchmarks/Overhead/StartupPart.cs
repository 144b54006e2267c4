using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Compares the CPU time that two releases need to start a silo and return from <c>oml status</c>.</summary>
internal static partial class StartupPart
{
    private const double Goal = 0.5;
    private const double TicksPerSecond = 100;
    private static readonly string[] Folders = ["new data folder", "existing data folder"];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var ours = Installation.In(options.Installed ?? ".");
        var baseline = options.Baseline is null ? null : Installation.In(options.Baseline);
        var starts = options.IsSmokeTest ? 1 : Folders.Length;

        List<double[]> ourRounds = [];
        List<double[]> baselineRounds = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            ourRounds.Add(await MeasureRoundAsync(ours, starts, cancellationToken));
            if (baseline is not null)
                baselineRounds.Add(await MeasureRoundAsync(baseline, starts, cancellationToken));
        }

        return
        [
            .. Enumerable
                .Range(0, starts)
                .Select(start =>
                    BenchRow.Against(
                        $"silo ready and oml status, {Folders[start]}",
                        "CPU s",
                        [.. ourRounds.Select(round => round[start])],
                        [.. baselineRounds.Select(round => round[start])],
                        largerIsBetter: false,
                        Note(options),
                        Goal
                    )
                ),
        ];
    }

    private static string Note(BenchOptions options) =>
        options switch
        {
            { Baseline: null } => "name an installation of release 0.2.0 with --baseline",
            { Installed: null } =>
                "this build is not precompiled; name an unpacked archive with --installed",
            _ => "",
        };

    /// <summary>Starts the silo several times on one data folder.</summary>
    private static async Task<double[]> MeasureRoundAsync(
        Installation programs,
        int starts,
        CancellationToken cancellationToken
    )
    {
        var folder = Directory.CreateTempSubdirectory("oml-bench-");
        try
        {
            var seconds = new double[starts];
            for (var i = 0; i < starts; i++)
                seconds[i] = await MeasureStartAsync(
                    programs,
                    folder.FullName,
                    stopsCleanly: i < starts - 1,
                    cancellationToken
                );
            return seconds;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<double> MeasureStartAsync(
        Installation programs,
        string folder,
        bool stopsCleanly,
        CancellationToken cancellationToken
    )
    {
        var log = Path.Combine(folder, "silo.log");
        var record = Path.Combine(folder, "silo.json");
        File.Delete(record);
        using var silo = Process.Start(
            "/bin/sh",
            [
                "-c",
                "exec \"$1\" --data \"$2\" --url http://127.0.0.1:0 >\"$0\" 2>&1",
                log,
                programs.Silo,
                folder,
            ]
        );
        try
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
            while (!File.Exists(record))
            {
                if (silo.HasExited)
                    throw new InvalidOperationException(
                        $"{programs.Silo} exited with {silo.ExitCode}: {string.Join('\n', File.ReadLines(log).TakeLast(10))}"
                    );
                await timer.WaitForNextTickAsync(cancellationToken);
            }

            using var written = JsonDocument.Parse(
                await File.ReadAllBytesAsync(record, cancellationToken)
            );
            var url = written.RootElement.GetProperty("url").GetString()!;
            var seconds = await TimeAsync(
                [programs.Oml, "status", "--url", url],
                cancellationToken
            );
            seconds += CpuSecondsWithChildren(silo.Id);

            if (stopsCleanly)
            {
                await TimeAsync(["kill", "-TERM", $"{silo.Id}"], cancellationToken);
                await silo.WaitForExitAsync(cancellationToken);
            }
            return seconds;
        }
        finally
        {
            silo.Kill(entireProcessTree: true);
            await silo.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>Runs a command and returns its CPU seconds. The shell reports them, because .NET cannot for a process that has exited.</summary>
    private static async Task<double> TimeAsync(
        string[] command,
        CancellationToken cancellationToken
    )
    {
        var start = new ProcessStartInfo("bash", ["-c", "\"$@\" && times", "bash", .. command])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            Environment = { ["LC_ALL"] = "C" },
        };
        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync(cancellationToken);
        await shell.WaitForExitAsync(cancellationToken);
        if (shell.ExitCode != 0)
            throw new InvalidOperationException(
                $"{string.Join(' ', command)} exited with {shell.ExitCode}."
            );

        // The last line has the user and system time of the shell's children.
        return ShellTime()
            .Matches(output.TrimEnd().Split('\n')[^1])
            .Sum(time => (Number(time.Groups["min"].Value) * 60) + Number(time.Groups["s"].Value));
    }

    /// <summary>Includes workers, so that moving work into another process does not count as a gain.</summary>
    private static double CpuSecondsWithChildren(int process)
    {
        var ticks = 0.0;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id))
                continue;
            try
            {
                // After the name: the parent is field 1, and the process's and its exited children's times are fields 11 to 14.
                var stat = File.ReadAllText(Path.Combine(folder, "stat"));
                var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
                if (id == process || fields[1] == $"{process}")
                    ticks += fields[11..15].Sum(Number);
            }
            catch (IOException) when (id != process)
            {
                // It has exited since the folder was listed.
            }
        }
        return ticks / TicksPerSecond;
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"(?<min>\d+)m(?<s>[\d.]+)s")]
    private static partial Regex ShellTime();
}
