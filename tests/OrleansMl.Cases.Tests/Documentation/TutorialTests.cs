using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>The tutorials' commands work on small synthetic tables with the columns of the public data. scripts/bench projects runs them on the real data.</summary>
public sealed partial class TutorialTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_tutorial_works_as_printed()
    {
        await using var shell = new TutorialShell(
            DocumentedWorld.Root(),
            Path.Combine(AppContext.BaseDirectory, "oml.dll")
        );
        new TutorialTables(shell.Folder).Write();
        await shell.StartSiloAsync(Token);

        var flights = await RunAsync(shell, "flight-delays.md");
        Assert.Contains("point-in-time", flights);
        Assert.Contains("Held back 720 rows. The values of 'distance'", flights);

        var visits = await RunAsync(shell, "repeated-entities.md");
        Assert.Contains("'patient'", visits);

        var samples = await RunAsync(shell, "rare-class.md");
        Assert.Matches("(?i)target leakage.*follow_up_days", samples);
        Assert.Contains("pr_auc", samples);

        Assert.Multiple(
            () => AssertShown("flight-delays.md", flights),
            () => AssertShown("repeated-entities.md", visits),
            () => AssertShown("rare-class.md", samples)
        );
    }

    private static void AssertShown(string page, string printed) =>
        ShownOutput.AssertPrinted(ManualBlock.Read($"docs/tutorials/{page}"), printed);

    private static Task<string> RunAsync(TutorialShell shell, string page) =>
        shell.RunAsync(Budget().Replace(shell.ReadCommands(page), "--budget 10s"), Token);

    [GeneratedRegex(@"--budget \w+")]
    private static partial Regex Budget();
}
