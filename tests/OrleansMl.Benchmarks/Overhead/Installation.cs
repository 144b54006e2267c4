namespace OrleansMl.Benchmarks.Overhead;

/// <summary>The paths of one release's silo and <c>oml</c> programs.</summary>
internal sealed record Installation(string Silo, string Oml)
{
    /// <summary>Finds the programs in an unpacked archive, in <c>/usr/lib/orleansml</c>, or in a checkout's Release build.</summary>
    /// <exception cref="InvalidOperationException">The folder is none of these.</exception>
    public static Installation In(string folder)
    {
        Installation[] layouts =
        [
            At("silo", "cli"),
            At("src/OrleansMl.Silo/bin/Release/net11.0", "src/OrleansMl.Cli/bin/Release/net11.0"),
        ];
        return layouts.FirstOrDefault(found => File.Exists(found.Silo) && File.Exists(found.Oml))
            ?? throw new InvalidOperationException(
                $"Expected an unpacked archive or a built checkout, but {folder} has no silo and oml."
            );

        Installation At(string silo, string cli) =>
            new(
                Path.GetFullPath(Path.Combine(folder, silo, "OrleansMl.Silo")),
                Path.GetFullPath(Path.Combine(folder, cli, "oml"))
            );
    }
}
