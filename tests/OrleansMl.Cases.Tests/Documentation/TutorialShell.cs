using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Runs the commands of docs/tutorials in a temporary folder, against a silo of its own that requires an API key.</summary>
/// <param name="root">The source tree.</param>
/// <param name="program">The path of oml.dll.</param>
internal sealed class TutorialShell(string root, string program) : IAsyncDisposable
{
    private const string Key = "the-administrators-key-of-the-tutorials";

    private string _url = "http://127.0.0.1:0";

    /// <summary>The working directory of the commands.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("oml-tutorial-").FullName;

    /// <summary>Quotes one word for the shell.</summary>
    public static string Quote(string word) =>
        $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>Starts the silo with the tutorials' own command, on a free port.</summary>
    public async Task StartSiloAsync(CancellationToken cancellationToken)
    {
        Directory.CreateSymbolicLink(
            Path.Combine(Folder, "examples"),
            Path.Combine(root, "examples")
        );
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)));
        var up = ReadBlocks("flight-delays.md").Single(StartsSilo).Trim();

        using var ready = JsonDocument.Parse(
            await RunAsync($"{up} --json -- --Security:ApiKeys root:{digest}", cancellationToken)
        );
        _url = ready.RootElement.GetProperty("url").GetString()!;
    }

    /// <summary>Returns a tutorial's commands, without those that download data or start the silo.</summary>
    public string ReadCommands(string page) =>
        string.Concat(
            ReadBlocks(page)
                .Where(block =>
                    block.Contains("oml ", StringComparison.Ordinal) && !StartsSilo(block)
                )
        );

    /// <summary>Runs commands until the first one fails, and returns their standard output and standard error.</summary>
    /// <exception cref="InvalidOperationException">A command failed.</exception>
    public async Task<string> RunAsync(string commands, CancellationToken cancellationToken)
    {
        var script =
            $"set -eo pipefail\nexec 2>&1\noml() {{ dotnet {Quote(program)} \"$@\"; }}\n{commands}";
        var start = new ProcessStartInfo("bash", ["-c", script])
        {
            WorkingDirectory = Folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            Environment = { ["OML_URL"] = _url, ["OML_API_KEY"] = Key },
        };

        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync(cancellationToken);
        await shell.WaitForExitAsync(cancellationToken);
        return shell.ExitCode == 0
            ? output
            : throw new InvalidOperationException(
                $"Exit code {shell.ExitCode} of:\n{commands}\n{output}"
            );
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The silo may not have started.
        await RunAsync("oml down || true", CancellationToken.None);
        Directory.Delete(Folder, recursive: true);
    }

    private static bool StartsSilo(string block) =>
        block.StartsWith("oml up ", StringComparison.Ordinal);

    private IEnumerable<string> ReadBlocks(string page) =>
        File.ReadAllText(Path.Combine(root, "docs", "tutorials", page))
            .Split("```sh\n")
            .Skip(1)
            .Select(rest => rest.Split("```")[0]);
}
