namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>The commands that start, stop, back up and restore a silo work with real silos.</summary>
public sealed class DocumentedSiloTests
{
    // Every silo gets a free port, and the commands after it use that port.
    private const string Prelude = """
        unset OML_API_KEY
        run() { dotnet "$program" "$@"; }
        oml() {
          [ "$1" = up ] || { run "$@"; return; }
          shift
          OML_URL=$(run up --url http://127.0.0.1:0 --json "$@" | jq -er .url)
        }
        trap '[ $? = 0 ] || for data in oml-data data data-restored; do run down --data $data || true; done' EXIT

        """;

    [Fact]
    public async Task A_silo_is_started_stopped_backed_up_and_restored_as_the_pages_say()
    {
        var program = Path.Combine(AppContext.BaseDirectory, "oml.dll");
        await using var shell = new TutorialShell(DocumentedWorld.Root(), program);
        var scripts = Path.Combine(DocumentedWorld.Root(), "scripts");
        Directory.CreateSymbolicLink(Path.Combine(shell.Folder, "scripts"), scripts);

        var commands = $"""
            program={TutorialShell.Quote(program)}
            {Prelude}
            {ReadBlock("operations/deploy.md")}
            {ReadBlock("operations/backup-and-restore.md")}
            oml status
            oml down --data /var/lib/oml-restored
            {ReadBlock("guides/clients/orleans.md")}
            curl --fail --silent "$OML_URL/console"
            oml down
            """;
        var printed = await shell.RunAsync(
            commands
                .Replace("/var/lib/oml", "data", StringComparison.Ordinal)
                .Replace("GatewayPort 30000", "GatewayPort 0", StringComparison.Ordinal),
            TestContext.Current.CancellationToken
        );

        Assert.Equal(3, printed.Split("has stopped").Length - 1);
        Assert.Contains("<html", printed);
    }

    private static string ReadBlock(string page) =>
        ManualBlock.Read($"docs/{page}").Single(block => block.IsShell && block.Has("oml up")).Text;
}
