using System.Runtime.CompilerServices;

namespace OrleansMl.Install.Tests;

/// <summary>The checkout that these tests were built in.</summary>
internal static class SourceTree
{
    public static string Root { get; } = Find();

    private static string Find([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", ".."));
}
