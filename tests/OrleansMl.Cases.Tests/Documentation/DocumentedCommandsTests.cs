namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Runs the documented commands and checks that they work as described.</summary>
public sealed class DocumentedCommandsTests(DocumentedWorld world) : IClassFixture<DocumentedWorld>
{
    private const string Curl = "curl ";
    private const string Oml = "oml ";
    private const string Certs = "scripts/certs ";
    private const string Quickstart = "docs/getting-started/quickstart.md";
    private const string Readme = "README.md";
    private const string SpamTutorial = "docs/tutorials/spam-filter.md";

    // Its commands go to the example's application, not to a silo.
    private const string ShopTutorial = "docs/tutorials/shop.md";

    private static readonly string[] PagesWithOml =
    [
        "docs/concepts/background-tasks.md",
        "docs/concepts/datasets-and-lineage.md",
        "docs/concepts/model-inputs.md",
        "docs/concepts/model-registry.md",
        "docs/guides/automation/event-streams.md",
        "docs/guides/automation/scheduled-scoring.md",
        "docs/guides/automation/workflows.md",
        "docs/guides/clients/browser.md",
        "docs/guides/data/export.md",
        "docs/guides/data/feature-store.md",
        "docs/guides/data/import.md",
        "docs/guides/data/private-datasets.md",
        "docs/guides/data/mislabeled-and-poisoned-rows.md",
        "docs/guides/data/personal-data.md",
        "docs/operations/erasure.md",
        "docs/guides/data/splits.md",
        "docs/guides/data/validation.md",
        "docs/guides/deployment/import-onnx.md",
        "docs/guides/deployment/model-bundles.md",
        "docs/guides/deployment/promotion-and-approval.md",
        "docs/guides/deployment/quantize.md",
        "docs/guides/reports/README.md",
        "docs/guides/labeling/labeling-functions.md",
        "docs/guides/labeling/manual-labeling.md",
        "docs/guides/reports/robustness.md",
        "docs/guides/reports/debugging.md",
        "docs/guides/reports/performance.md",
        "docs/guides/serving/batch-scoring.md",
        "docs/guides/serving/explanations.md",
        "docs/guides/serving/inference-pipelines.md",
        "docs/guides/serving/predictions.md",
        "docs/guides/training/data-leakage.md",
        "docs/guides/training/differential-privacy.md",
        "docs/guides/training/distributed-training.md",
        "docs/guides/training/evaluation.md",
        "docs/operations/deletion.md",
        "docs/operations/storage.md",
        "docs/guides/training/fine-tuning.md",
        "docs/guides/training/hyperparameter-search.md",
        "docs/guides/training/incremental-and-online.md",
        "docs/guides/training/self-supervised.md",
        "docs/guides/training/train-a-model.md",
        "docs/operations/projects.md",
        "docs/operations/security.md",
        "docs/reference/cli.md",
        "docs/reference/sql-expressions.md",
    ];

    /// <summary>Every page with a call of curl.</summary>
    public static TheoryData<string> Pages =>
        [
            .. ManualBlock
                .ReadAll()
                .Where(block => Calls(block, Curl))
                .Select(block => block.Page)
                .Distinct(),
        ];

    /// <summary>The pages whose oml commands run in a <see cref="DocumentedWorld"/>.</summary>
    public static TheoryData<string> OmlPages => [.. PagesWithOml];

    [Fact]
    public Task Every_oml_in_the_README_works_as_printed() => RunAsync(Readme, Oml);

    [Fact]
    public Task Every_oml_of_the_spam_tutorial_works_as_printed() => RunAsync(SpamTutorial, Oml);

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task Every_curl_of_a_page_works_as_printed(string page)
    {
        await RunAsync(page, Curl);
    }

    [Theory]
    [MemberData(nameof(OmlPages))]
    public async Task Every_oml_of_a_page_works_as_printed(string page)
    {
        await RunAsync(page, Oml);
    }

    [Fact]
    public async Task A_table_is_imported_trained_and_served_as_documented()
    {
        var text = await RunAsync(Quickstart, Oml);

        Assert.Contains("succeeded", text);
    }

    /// <summary>Returns whether a test of this class runs a block.</summary>
    internal static bool Runs(ManualBlock block) =>
        Calls(block, Curl)
        || (
            Calls(block, Oml)
            && (
                block.Page is Quickstart or Readme or SpamTutorial
                || PagesWithOml.Contains(block.Page)
            )
        );

    private static bool Calls(ManualBlock? block, string word) =>
        block is { IsShell: true, IsOnPythonPage: false, UsesPhotos: false, Page: not ShopTutorial }
        && (block.Has(word) || (word == Oml && block.Has(Certs)))
        && !UnrunBlocks.Lists(block);

    private async Task<string> RunAsync(string page, string word)
    {
        var blocks = ManualBlock.Read(page);
        var commands = string.Join(
            '\n',
            blocks.Where(block => Calls(block, word)).Select(block => block.Text)
        );

        var (code, text) = await world.RunAsync(commands);

        Assert.True(code == 0, $"{page}: exit code {code}\n{commands}\n{text}");
        ShownOutput.AssertPrinted(blocks.Where(block => Calls(block.Commands, word)), text);
        return text;
    }
}
