using System.Net;
using AngleSharp.Dom;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Console.Tests.Deletion;

public sealed class TrashSweep(SweepSite site, Browser browser)
    : PageSweep<TrashSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("trash"),
            new("trash/dataset/{p}.rows@1/delete"),
            new("trash/dataset/{p}.discarded/purge"),
        ];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var file = await project.WriteAsync("discarded.csv", "x\n1\n2\n");
        await project.Client.Datasets.ImportAsync(
            $"{project}.discarded",
            [file],
            cancellationToken: project.Token
        );
        await project.Client.Deletion.DeleteAsync(
            new(DeletionKinds.Dataset, $"{project}.discarded"),
            cancellationToken: project.Token
        );
    }

    [Fact]
    public async Task A_confirmation_deletes_and_purges_only_what_its_page_showed()
    {
        const string Path = "trash/dataset/shop.growing";
        var client = Site.Own.Client;
        var file = await Site.Own.WriteAsync("growing.csv", "x\n1\n2\n");
        await client.Datasets.ImportAsync("shop.growing", [file], cancellationToken: Token);
        var outdated = await Site.Viewer.OpenAsync($"{Path}/delete");
        await client.Datasets.ImportAsync("shop.growing", [file], cancellationToken: Token);

        await ConfirmAsync(outdated, HttpStatusCode.Conflict);
        await client.Datasets.DeleteAsync("shop.growing", 1, Token);
        var current = await Site.Viewer.OpenAsync($"{Path}/delete");
        Assert.Contains(
            "dataset 'shop.growing@1'",
            current.QuerySelector("[aria-label='Resources in the trash']")!.TextContent
        );
        await ConfirmAsync(current, HttpStatusCode.OK);

        var purge = await Site.Viewer.OpenAsync($"{Path}/purge");
        Assert.Contains("shop.growing@1", purge.Words());
        await ConfirmAsync(purge, HttpStatusCode.OK);
        Assert.DoesNotContain(await client.Deletion.ListTrashAsync(Token), entry =>
            entry.Resource.Name.StartsWith("shop.growing", StringComparison.Ordinal)
        );
    }

    private Task<IElement> ConfirmAsync(IElement page, HttpStatusCode status) =>
        Site.Viewer.SubmitAsync(
            page,
            page.QuerySelector(".deletion form")!.GetAttribute("action")!,
            new Dictionary<string, string>
            {
                ["confirm"] = page.QuerySelector("[name=confirm]")!.GetAttribute("value")!,
            },
            status
        );
}
