namespace OrleansMl.Benchmarks;

/// <summary>Finds the programs that benchmarks start.</summary>
internal static class Programs
{
    /// <summary>Returns whether a program, given by its name or its absolute path, exists.</summary>
    public static bool IsInstalled(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator)
            .Any(folder => File.Exists(Path.Combine(folder, program)));
}
