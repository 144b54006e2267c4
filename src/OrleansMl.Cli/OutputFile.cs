using OrleansMl.Contracts;

namespace OrleansMl.Cli;

/// <summary>Checks the path of a file that a command will write.</summary>
internal static class OutputFile
{
    public static void RequireFolder(string path)
    {
        if (
            Directory.Exists(path)
            || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path)))
        )
            throw new InvalidInputException(
                $"FILE: expected a file in an existing folder, got '{path}'."
            );
    }
}
