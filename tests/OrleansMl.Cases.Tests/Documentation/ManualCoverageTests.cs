namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Every command and output in the manual is checked by a test, or is listed in <see cref="UnrunBlocks"/>.</summary>
public sealed class ManualCoverageTests
{
    // The page and a text of the blocks that the named test runs.
    private static readonly (string Page, string Text, string Test)[] RunElsewhere =
    [
        ("docs/guides/data/databases.md", "oml ", "test_sql_import.py"),
        ("docs/guides/data/lakes.md", "oml ", "test_lakes.py"),
        ("docs/guides/data/s3.md", "oml ", "test_buckets.py"),
        ("docs/getting-started/install.md", "", "OrleansMl.Install.Tests"),
        ("docs/guides/hosting/aspire.md", "dotnet ", "AspireTemplateTests"),
        ("docs/guides/clients/orleans.md", "dotnet ", "OrleansClientTests"),
        ("docs/guides/hosting/own-silo.md", "dotnet ", "OwnSiloTests"),
        ("docs/tutorials/shop.md", "shop ", "ExampleShopTests"),
        ("docs/guides/federated/mobile-backend.md", "dotnet ", "MobileBackendTests"),
        ("docs/operations/backup-and-restore.md", "with-database", "DocumentedBackupTests"),
        ("docs/guides/clients/orleans.md", "oml up", nameof(DocumentedSiloTests)),
        ("docs/operations/backup-and-restore.md", "oml up", nameof(DocumentedSiloTests)),
        ("docs/operations/deploy.md", "oml up", nameof(DocumentedSiloTests)),
        ("docs/tutorials/flight-delays.md", "oml ", nameof(TutorialTests)),
        ("docs/tutorials/rare-class.md", "oml ", nameof(TutorialTests)),
        ("docs/tutorials/repeated-entities.md", "oml ", nameof(TutorialTests)),
    ];

    [Fact]
    public void Every_command_and_output_is_checked_or_listed_with_a_reason()
    {
        var unlisted = ReadUnchecked()
            .Where(block => !UnrunBlocks.Lists(block))
            .Select(block => $"{block.Page}:{block.Line}")
            .ToList();

        Assert.True(unlisted.Count == 0, $"No test checks:\n{string.Join('\n', unlisted)}");
    }

    [Fact]
    public void Every_listed_exception_still_applies()
    {
        var blocks = ReadUnchecked().ToList();

        Assert.All(UnrunBlocks.All, entry =>
            Assert.Contains(blocks, block => UnrunBlocks.Matches(entry, block))
        );
    }

    [Theory]
    [InlineData("loss   0.25", false, true)]
    [InlineData("loss 0.31", false, false)]
    [InlineData("loss 0.31 on 7 rows", true, true)]
    [InlineData("gain 0.25", true, false)]
    [InlineData("loss … rows", false, true)]
    [InlineData("loss … columns", false, false)]
    [InlineData("rows … loss", false, false)]
    [InlineData("loss … done", false, false)]
    public void A_shown_line_must_match_one_printed_line(string shown, bool numbersVary, bool found)
    {
        const string Printed = "loss  0.25 on 1,200 rows\ndone";

        Assert.Equal(found, ShownOutput.IsPrinted(shown, Printed, numbersVary));
    }

    private static IEnumerable<ManualBlock> ReadUnchecked() =>
        ManualBlock.ReadAll().Where(IsUnchecked);

    private static bool IsUnchecked(ManualBlock block)
    {
        if ((block.IsOnPythonPage || block.UsesPhotos) && (block.IsShell || block.IsOutput))
            return false;
        if (block.IsShell)
            return !IsRun(block);
        if (block.IsOutput)
            return block.Commands is not { } commands || !IsCompared(commands);

        return block.Mark is "" or "text" or "console";
    }

    private static bool IsRun(ManualBlock block) =>
        DocumentedCommandsTests.Runs(block) || FindOtherTest(block) is not null;

    private static bool IsCompared(ManualBlock commands) =>
        DocumentedCommandsTests.Runs(commands) || FindOtherTest(commands) == nameof(TutorialTests);

    private static string? FindOtherTest(ManualBlock block) =>
        RunElsewhere
            .Where(entry => entry.Page == block.Page && block.Has(entry.Text))
            .Select(entry => entry.Test)
            .FirstOrDefault();
}
