using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Preprocessing;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Datasets;

public sealed class PhotoPagesTests(ConsoleWorld world, Browser browser) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-photos-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Imported_photos_are_protected_from_garbage_collection_and_shown_as_thumbnails()
    {
        var token = TestContext.Current.CancellationToken;
        var path = Path.Combine(_folder.CreateSubdirectory("night").FullName, "1.png");
        await File.WriteAllBytesAsync(
            path,
            PngEncoder.Encode(new byte[300 * 400], 300, 400, 1),
            token
        );
        await world.Client.Datasets.ImportAsync(
            "photos",
            [_folder.FullName],
            cancellationToken: token
        );
        var dataset = await world.Client.Datasets.ImportAsync(
            "photos",
            [_folder.FullName],
            new() { Append = true },
            cancellationToken: token
        );

        var pack = Assert.Single(dataset.ImagePacks!);
        var references = world.Silo.Services.GetRequiredService<IArtifactReferences>();
        Assert.Empty(await references.FindUnreferencedAsync([pack.Content, pack.Index], token));

        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/datasets/photos/rows");
        await Expect(tab.Page.GetByTitle("night/1.png").First)
            .ToHaveJSPropertyAsync("naturalWidth", 192);
        foreach (var page in new[] { "", "/column?column=image", "/compare?version=2" })
            Assert.Equal(
                200,
                (await tab.Page.GotoAsync($"/console/datasets/photos{page}"))!.Status
            );
        Assert.Empty(tab.Sins);
    }
}
