namespace OrleansMl.Cli;

/// <summary>Resolves <c>examples/…</c> to the files installed with the program, so that the manual's commands run in any folder.</summary>
internal static class InstalledExamples
{
    private const string Prefix = "examples/";

    /// <summary>Replaces each example path that does not exist in the working directory.</summary>
    /// <param name="baseDirectory">The program's folder. The examples are in it or in its parent.</param>
    public static IReadOnlyList<string> Resolve(IReadOnlyList<string> args, string baseDirectory) =>
        [
            .. args.Select(
                (arg, i) => i > 0 && args[i - 1] == "--output" ? arg : Resolve(arg, baseDirectory)
            ),
        ];

    private static string Resolve(string arg, string baseDirectory)
    {
        if (
            !arg.Replace(Path.DirectorySeparatorChar, '/')
                .StartsWith(Prefix, StringComparison.Ordinal) || File.Exists(arg)
        )
            return arg;

        string[] roots = [baseDirectory, Path.Combine(baseDirectory, "..")];
        return roots
            .Select(root => Path.GetFullPath(Path.Combine(root, arg)))
            .FirstOrDefault(File.Exists)
            ?? arg;
    }
}
