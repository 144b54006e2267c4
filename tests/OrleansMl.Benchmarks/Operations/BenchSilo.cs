using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Operations;

/// <summary>A silo process with a data folder of its own, ended and deleted with the benchmark. Silo and <c>oml</c> are those of the Release build.</summary>
internal sealed class BenchSilo : IAsyncDisposable
{
    /// <summary>Keeps the report that follows each training run from taking the cores of the next measurement.</summary>
    public const string NoAutomaticReports = "--OrleansMl:Reports:Automatic=false";

    private readonly Process _process;

    private BenchSilo(Process process, string folder, Uri url)
    {
        _process = process;
        Folder = folder;
        Url = url;
    }

    private bool KeepsFolder { get; init; }

    public static IReadOnlyList<string> AllRoles { get; } = ["gateway", "serve", "train"];

    /// <summary>Whether a <see cref="SmokeTest"/> owns it, so that disposing has no effect.</summary>
    public bool IsShared { get; set; }

    /// <summary>The key that <see cref="OmlAsync"/> sends, if the silo requires one.</summary>
    public string? ApiKey { get; set; }

    public string Folder { get; }

    /// <summary>Memory that its process has resident now, in bytes.</summary>
    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    public Uri Url { get; }

    public int ProcessId => _process.Id;

    /// <summary>Starts one and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">It ended; the message holds its last lines.</exception>
    public static Task<BenchSilo> StartAsync(
        IReadOnlyList<string> roles,
        CancellationToken cancellationToken,
        params IReadOnlyList<string> arguments
    ) =>
        SmokeTest.Current?.GetSiloAsync(arguments, cancellationToken)
        ?? StartInAsync(keptFolder: null, roles, arguments, cancellationToken);

    /// <summary>Starts one in a new data folder that outlasts the benchmark, or in a temporary one if the folder is null.</summary>
    /// <exception cref="InvalidOperationException">The folder exists, or the silo exited.</exception>
    public static Task<BenchSilo> StartInAsync(
        string? keptFolder,
        IReadOnlyList<string> roles,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    ) => StartProgramAsync([.. CommandOf(roles), .. arguments], keptFolder, cancellationToken);

    /// <summary>Starts one with all roles in the kept data folder of one that was disposed.</summary>
    public static Task<BenchSilo> RestartAsync(string folder, CancellationToken cancellationToken)
    {
        File.Delete(Path.Combine(folder, "silo.json"));
        return LaunchAsync(CommandOf(AllRoles), folder, cancellationToken);
    }

    /// <summary>Starts the silo that a command line names, which may be of another release.</summary>
    /// <exception cref="InvalidOperationException">The folder exists, or the silo exited.</exception>
    public static Task<BenchSilo> StartProgramAsync(
        IReadOnlyList<string> command,
        string? keptFolder,
        CancellationToken cancellationToken
    ) =>
        Path.Exists(keptFolder)
            ? throw new InvalidOperationException($"{keptFolder} exists. Name a new folder.")
            : LaunchAsync(command, keptFolder, cancellationToken);

    private static string[] CommandOf(IReadOnlyList<string> roles) =>
        [
            "dotnet",
            Output("OrleansMl.Silo", "OrleansMl.Silo.dll"),
            "--roles",
            string.Join(',', roles),
            NoAutomaticReports,
        ];

    private static async Task<BenchSilo> LaunchAsync(
        IReadOnlyList<string> command,
        string? keptFolder,
        CancellationToken cancellationToken
    )
    {
        var folder = (
            keptFolder is null
                ? Directory.CreateTempSubdirectory("oml-bench-")
                : Directory.CreateDirectory(keptFolder)
        ).FullName;
        var log = Path.Combine(folder, "silo.log");
        var start = new ProcessStartInfo(
            "/bin/sh",
            [
                "-c",
                "exec \"$@\" >\"$0\" 2>&1",
                log,
                .. command,
                "--data",
                folder,
                "--url",
                "http://127.0.0.1:0",
            ]
        )
        {
            UseShellExecute = false,
        };
        var process = Process.Start(start)!;
        var record = Path.Combine(folder, "silo.json");
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!File.Exists(record))
        {
            if (process.HasExited)
                throw new InvalidOperationException(
                    $"The silo ended with {process.ExitCode}: {string.Join('\n', File.ReadLines(log).TakeLast(10))}"
                );
            await timer.WaitForNextTickAsync(cancellationToken);
        }
        using var written = JsonDocument.Parse(
            await File.ReadAllBytesAsync(record, cancellationToken)
        );
        var silo = new BenchSilo(
            process,
            folder,
            new Uri(written.RootElement.GetProperty("url").GetString()!)
        )
        {
            KeepsFolder = keptFolder is not null,
        };
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await client.WaitUntilReadyAsync(cancellationToken);
        return silo;
    }

    /// <summary>Runs <c>oml</c> against it.</summary>
    /// <returns>What it printed.</returns>
    public Task<string> OmlAsync(
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    ) => OmlAsync(Url, ApiKey, arguments, cancellationToken);

    /// <summary>The same against any silo.</summary>
    public static async Task<string> OmlAsync(
        Uri url,
        string? apiKey,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        var start = new ProcessStartInfo(Output("OrleansMl.Cli", "oml"), arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["OML_URL"] = url.ToString();
        start.Environment["OML_API_KEY"] = apiKey;
        using var oml = Process.Start(start)!;
        var output = oml.StandardOutput.ReadToEndAsync(cancellationToken);
        var errors = oml.StandardError.ReadToEndAsync(cancellationToken);
        await oml.WaitForExitAsync(cancellationToken);
        return oml.ExitCode == 0
            ? await output
            : throw new InvalidOperationException(
                $"oml {string.Join(' ', arguments)} ended with {oml.ExitCode}: {await errors}"
            );
    }

    public async ValueTask DisposeAsync()
    {
        if (IsShared)
            return;

        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        if (!KeepsFolder)
            Directory.Delete(Folder, recursive: true);
    }

    private static string Output(string project, string file) =>
        Path.GetFullPath(Path.Combine("src", project, "bin", "Release", "net11.0", file));
}
