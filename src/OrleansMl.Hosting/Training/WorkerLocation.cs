using System.Runtime.InteropServices;

namespace OrleansMl.Hosting.Training;

/// <summary>Locates the worker executable: next to an installed silo, or in its own build output in a source tree, so that builds never copy LibTorch twice.</summary>
internal static class WorkerLocation
{
    private const string Program = "OrleansMl.Worker";

    /// <summary>Returns the worker's path.</summary>
    /// <exception cref="InvalidOperationException">The worker was not found; the message lists the paths searched.</exception>
    public static string Find(string? configured, string baseDirectory)
    {
        if (configured is not null)
        {
            var path = Path.GetFullPath(configured);
            return File.Exists(path)
                ? path
                : throw new InvalidOperationException(
                    $"Workers:Path: the worker program '{path}' was not found."
                );
        }
        string[] candidates = [.. Candidates(baseDirectory)];
        return candidates.FirstOrDefault(File.Exists)
            ?? throw new InvalidOperationException(
                $"The worker program is missing: looked for {string.Join(", ", candidates.Select(c => $"'{c}'"))}. Install the package orleansml-training, build OrleansMl.Worker, or set Workers:Path."
            );
    }

    /// <summary>Checks whether the worker exists in a default location.</summary>
    public static bool IsInstalled(string baseDirectory) =>
        Candidates(baseDirectory).Any(File.Exists);

    /// <summary>The <c>dotnet</c> that runs this process.</summary>
    public static string FindDotnet()
    {
        var name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        // <root>/shared/Microsoft.NETCore.App/<version>/ holds the runtime, <root>/dotnet starts it.
        var adjacentPath = Path.GetFullPath(
            Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", name)
        );
        return File.Exists(adjacentPath) ? adjacentPath : name;
    }

    private static IEnumerable<string> Candidates(string baseDirectory)
    {
        var executable = OperatingSystem.IsWindows() ? Program + ".exe" : Program;
        // The archives for Windows and macOS bundle a runtime without the dotnet program.
        if (
            Directory.Exists(Path.Combine(baseDirectory, "..", "dotnet"))
            && !Path.IsPathRooted(FindDotnet())
        )
            yield return Path.Combine(baseDirectory, "worker", executable);
        yield return Path.Combine(baseDirectory, "worker", Program + ".dll");
        yield return Path.Combine(baseDirectory, "worker", executable);
        // <tree>/src/OrleansMl.Silo/bin/<configuration>/<framework>/ has its sibling in <tree>/src/OrleansMl.Worker/bin/….
        var framework = new DirectoryInfo(
            Path.TrimEndingDirectorySeparator(Path.GetFullPath(baseDirectory))
        );
        if (
            framework.Parent
            is not { Parent: { Name: "bin", Parent.Parent.Parent: { } tree } } configuration
        )
            yield break;
        yield return Path.Combine(
            tree.FullName,
            "src",
            Program,
            "bin",
            configuration.Name,
            framework.Name,
            Program + ".dll"
        );
    }
}
