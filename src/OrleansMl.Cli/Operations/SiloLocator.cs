using OrleansMl.Contracts;

namespace OrleansMl.Cli.Operations;

/// <summary>Finds the silo executable through OML_SILO, the package layout, or the source tree in which the CLI was built.</summary>
internal static class SiloLocator
{
    private const string Name = "OrleansMl.Silo";

    /// <summary>Returns the command line that starts a silo, executable first.</summary>
    /// <exception cref="InvalidInputException">No executable was found. The message lists the locations searched.</exception>
    public static IReadOnlyList<string> Find(string baseDirectory, Func<string, string?> variable)
    {
        var candidates = Candidates(baseDirectory, variable).ToList();
        foreach (var candidate in candidates)
        {
            if (!File.Exists(candidate))
                continue;
            return candidate.EndsWith(".dll", StringComparison.Ordinal)
                ? [Host(variable), candidate]
                : [candidate];
        }
        throw new InvalidInputException(
            $"no silo program found. Install the .NET tool OrleansMl or the package orleansml, or run 'dotnet build -c Release src/{Name}'. If you already have the program, set OML_SILO to its path. Paths searched: {string.Join(", ", candidates)}"
        );
    }

    private static IEnumerable<string> Candidates(
        string baseDirectory,
        Func<string, string?> variable
    )
    {
        if (variable("OML_SILO") is { Length: > 0 } named)
        {
            yield return Path.GetFullPath(named);
            yield break;
        }
        foreach (var folder in new[] { "silo", "../silo", "." })
        {
            yield return Path.GetFullPath(
                Path.Combine(
                    baseDirectory,
                    folder,
                    OperatingSystem.IsWindows() ? $"{Name}.exe" : Name
                )
            );
            yield return Path.GetFullPath(Path.Combine(baseDirectory, folder, $"{Name}.dll"));
        }
        // …/src/OrleansMl.Cli/bin/Release/net11.0: prefer the silo built with the same configuration.
        var framework = new DirectoryInfo(baseDirectory.TrimEnd(Path.DirectorySeparatorChar));
        var root = framework.Parent?.Parent?.Parent?.Parent?.Parent;
        if (root is null || !File.Exists(Path.Combine(root.FullName, "OrleansMl.sln")))
            yield break;
        foreach (
            var configuration in new[] { framework.Parent!.Name, "Release", "Debug" }.Distinct()
        )
            yield return Path.Combine(
                root.FullName,
                "src",
                Name,
                "bin",
                configuration,
                framework.Name,
                $"{Name}.dll"
            );
    }

    private static string Host(Func<string, string?> variable) =>
        variable("DOTNET_HOST_PATH") is { Length: > 0 } host ? host : "dotnet";
}
