using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Votes;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Labeling;

public sealed class LabelingSweep(SweepSite site, Browser browser)
    : PageSweep<LabelingSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("labelings", "description", "label"),
            new("labelings/{p}.labels", "description", "label"),
            new("labelings/{p}.labels/functions", "label", "keyword", "column", "cell"),
            new("labelings/{p}.labels/label", "label"),
            new("labelings/{p}.labels/review", "label"),
            new("labelings/{p}.labels/label/rows") { IsDownload = true },
            new("labelings/{p}.labels/review/rows") { IsDownload = true },
            new("labelings/{p}.labels/export") { IsDownload = true },
        ];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var name = $"{project}.labels";
        await project.Client.Labelings.SaveAsync(
            name,
            $$"""
            dataset: {{project}}.rows
            description: {{project.Quoted("description")}}
            key: [id]
            classes: [plain, {{project.Quoted("label")}}]
            functions:
              - { name: early, sql: "id < 30", vote: plain }
              - name: words
                keywords: [javascript, {{project.Quoted("keyword")}}]
                column: {{project.Quoted("column")}}
                vote: {{project.Quoted("label")}}
            """,
            project.Token
        );

        var labeling = await project
            .Services.GetRequiredService<Labelings>()
            .ResolveAsync(name, project.Token);
        await project
            .Services.GetRequiredService<LabelingVotes>()
            .GetAsync(labeling, progress: null, project.Token);
    }

    [Fact]
    public async Task Typing_in_the_search_field_labels_no_row()
    {
        var page = (await Site.GetTabAsync(Browser, Site.Viewer)).Page;
        await page.GotoAsync($"{Site.Console}labelings/shop.labels/label");
        await Expect(page.Locator("#row-title")).ToHaveTextAsync("Row 1");

        await page.Keyboard.TypeAsync("/1s");

        await Expect(page.GetByLabel("Search by name")).ToHaveValueAsync("1s");
        await Expect(page.Locator("#row-title")).ToHaveTextAsync("Row 1");
    }
}
