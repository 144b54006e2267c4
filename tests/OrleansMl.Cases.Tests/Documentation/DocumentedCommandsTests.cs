namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Whoever copies a command out of a page gets what the page says.</summary>
public sealed class DocumentedCommandsTests(DocumentedWorld world) : IClassFixture<DocumentedWorld>
{
    private static readonly string[] Shells = ["```sh", "```bash", "```shell"];

    /// <summary>Every page with a call of curl.</summary>
    public static TheoryData<string> Pages =>
        [
            .. Directory
                .EnumerateFiles(
                    Path.Combine(DocumentedWorld.Root(), "docs"),
                    "*.md",
                    SearchOption.AllDirectories
                )
                .Where(page => new FileInfo(page).LinkTarget is null)
                .Append(Path.Combine(DocumentedWorld.Root(), "README.md"))
                .Where(page => Blocks(page, "curl ").Count > 0)
                .Select(page => Path.GetRelativePath(DocumentedWorld.Root(), page))
                .Order(StringComparer.Ordinal),
        ];

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task Every_curl_of_a_page_works_as_printed(string page)
    {
        await RunAsync(page, "curl ");
    }

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/guides/clients/browser.md")]
    [InlineData("docs/guides/data/export.md")]
    [InlineData("docs/guides/data/import.md")]
    [InlineData("docs/guides/data/splits.md")]
    [InlineData("docs/guides/automation/event-streams.md")]
    [InlineData("docs/guides/data/feature-store.md")]
    [InlineData("docs/guides/automation/workflows.md")]
    [InlineData("docs/guides/training/data-leakage.md")]
    [InlineData("docs/guides/training/fine-tuning.md")]
    [InlineData("docs/guides/training/incremental-and-online.md")]
    [InlineData("docs/guides/training/self-supervised.md")]
    [InlineData("docs/guides/training/distributed-training.md")]
    [InlineData("docs/guides/deployment/import-onnx.md")]
    [InlineData("docs/concepts/model-registry.md")]
    [InlineData("docs/guides/serving/predictions.md")]
    [InlineData("docs/guides/deployment/promotion-and-approval.md")]
    [InlineData("docs/guides/automation/scheduled-scoring.md")]
    [InlineData("docs/guides/training/hyperparameter-search.md")]
    [InlineData("docs/operations/security.md")]
    [InlineData("docs/guides/training/train-a-model.md")]
    [InlineData("docs/guides/data/validation.md")]
    public async Task Every_oml_of_a_page_works_as_printed(string page)
    {
        await RunAsync(page, "oml ");
    }

    [Fact]
    public async Task A_table_goes_from_its_file_to_predictions_as_the_page_says()
    {
        var text = await RunAsync("docs/getting-started/quickstart.md", "oml ");

        Assert.Contains("succeeded", text);
    }

    private async Task<string> RunAsync(string page, string word)
    {
        var commands = string.Join('\n', Blocks(Path.Combine(DocumentedWorld.Root(), page), word));
        var (code, text) = await world.RunAsync(commands);
        Assert.True(code == 0, $"{page}: exit code {code}\n{commands}\n{text}");
        if (word == "oml ")
            AssertShownOutput(page, text);
        return text;
    }

    /// <summary>Each line of a block marked <c>output</c> must be printed, up to an ellipsis and regardless of column widths.</summary>
    private static void AssertShownOutput(string page, string printed)
    {
        var shown = File.ReadAllText(Path.Combine(DocumentedWorld.Root(), page))
            .Split("```output\n")
            .Skip(1)
            .SelectMany(rest => rest.Split("```")[0].Split('\n'));
        foreach (var line in shown)
            Assert.Contains(
                Squeeze(line.Split('…')[0]),
                Squeeze(printed),
                StringComparison.Ordinal
            );

        static string Squeeze(string text) =>
            string.Join(' ', text.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>A page's blocks of commands that have a word.</summary>
    private static List<string> Blocks(string page, string word)
    {
        var blocks = new List<string>();
        List<string>? block = null;
        foreach (var line in File.ReadLines(page))
        {
            var mark = line.TrimStart();
            if (block is null)
            {
                if (Shells.Contains(mark.TrimEnd()))
                    block = [];
            }
            else if (mark.StartsWith("```", StringComparison.Ordinal))
            {
                if (block.Any(text => text.Contains(word, StringComparison.Ordinal)))
                    blocks.Add(string.Join('\n', block));
                block = null;
            }
            else
            {
                block.Add(line);
            }
        }
        return blocks;
    }
}
