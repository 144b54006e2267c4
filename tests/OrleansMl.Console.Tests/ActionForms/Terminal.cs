using OrleansMl.Console.Tests.Operations;

namespace OrleansMl.Console.Tests.ActionForms;

/// <summary>Runs a page's command as a user would who pastes it into a shell.</summary>
internal static class Terminal
{
    private const string Script = """
        export OML_URL="$1" OML_API_KEY="$2" NO_PROXY='*'
        cd "$3" || exit
        program=$4
        oml() { dotnet "$program" "$@"; }
        eval "$5"
        """;

    /// <summary>Returns the exit code, and both output streams.</summary>
    public static async Task<(int Code, string Output)> RunAsync(
        string command,
        string url,
        string key,
        string folder
    )
    {
        // The program is in the same configuration's folder as the tests.
        var output = Path.GetRelativePath(
            Path.Combine(OtherProgram.Root, "tests", "OrleansMl.Console.Tests"),
            AppContext.BaseDirectory
        );
        var program = Path.Combine(OtherProgram.Root, "src", "OrleansMl.Cli", output, "oml.dll");
        await using var shell = OtherProgram.Start(
            "sh",
            "-c",
            Script,
            "sh",
            url,
            key,
            folder,
            program,
            command
        );
        var (code, printed, error) = await shell.EndAsync();
        return (code, printed + error);
    }
}
