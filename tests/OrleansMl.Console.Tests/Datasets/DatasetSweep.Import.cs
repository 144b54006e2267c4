using System.Net;
using System.Text;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Artifacts;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Datasets;

public sealed partial class DatasetSweep
{
    private const string Drop = """
        ([name, text]) => {
            const dataTransfer = new DataTransfer();
            dataTransfer.items.add(new File([Uint8Array.from(text, letter => letter.charCodeAt(0))], name));
            document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
        }
        """;

    [Fact]
    public async Task A_dropped_file_is_previewed_corrected_and_imported_as_the_client_would_import_it()
    {
        var csv =
            "day;Größe;zip;email\n"
            + string.Concat(
                Enumerable
                    .Range(1, 28)
                    .Select(i => $"{i}.02.2024;{i},5;{10_000 + i};u{i}@example.com\n")
            );
        var tab = await Site.GetTabAsync(Browser, Site.Viewer);
        var (page, earlier) = (tab.Page, tab.Sins.Count);
        await page.GotoAsync($"{Site.Console}import");

        await page.EvaluateAsync(Drop, new[] { "Dropped Sizes.csv", csv });
        await Expect(page.Locator("#problem")).ToContainTextAsync("expected text in utf-8");
        await page.GetByRole(AriaRole.Button, new() { Name = "Windows-1252" }).ClickAsync();
        await Expect(page.Locator("#encodings")).ToBeHiddenAsync();
        await Expect(page.Locator("#preview .facts dd"))
            .ToHaveTextAsync(["28", "4", "windows-1252", "semicolons"]);
        await Expect(page.Locator("#preview"))
            .ToContainTextAsync("Possible personal data in email");

        await page.GetByLabel("Type of Größe").SelectOptionAsync("boolean");
        await Expect(page.Locator("#problem")).ToContainTextAsync("Größe");
        await Expect(page.Locator("#accept")).ToBeDisabledAsync();
        await ChooseAsync("Type of Größe", "");
        await ChooseAsync("Type of zip", "text");
        await ChooseAsync("Action for personal data in email", "drop");
        await ChooseAsync("Time column", "day");
        Assert.Empty(await AxeRun.CheckAsync(page));

        await page.GetByRole(AriaRole.Button, new() { Name = "Import as shop.dropped-sizes" })
            .ClickAsync();
        await page.WaitForURLAsync("**/datasets/shop.dropped-sizes?version=1");

        var file = await Site.Own.WriteAsync("sizes.csv", "");
        file = Path.Combine(Path.GetDirectoryName(file)!, "Dropped Sizes.csv");
        await File.WriteAllBytesAsync(file, Encoding.Latin1.GetBytes(csv), Token);
        var options = new DatasetImportOptions
        {
            ColumnKinds = new Dictionary<string, ColumnKind> { ["zip"] = ColumnKind.Text },
            PersonalColumns = new Dictionary<string, PersonalDataAction>
            {
                ["email"] = PersonalDataAction.Drop,
            },
            Splits = new SplitPolicy { Time = "day" },
            Table = new TableOptions { Encoding = "windows-1252" },
        };
        var expected = await Site.Own.Client.Datasets.ImportAsync(
            "shop.typed-sizes",
            [file],
            options,
            cancellationToken: Token
        );
        var dropped = await Site.Own.Client.Datasets.GetVersionAsync(
            "shop.dropped-sizes",
            1,
            Token
        );
        Assert.Equal(expected.Shards, dropped.Shards);
        Assert.Equal(expected.Reading, dropped.Reading);
        Assert.Equal(expected.Splits, dropped.Splits);
        Assert.Empty(tab.Sins.Skip(earlier));

        // A change disables the button at once, and its preview enables it again.
        async Task ChooseAsync(string label, string value)
        {
            await page.GetByLabel(label).SelectOptionAsync(value);
            await Expect(page.Locator("#accept")).ToBeEnabledAsync();
        }
    }

    [Fact]
    public async Task A_preview_predicts_the_validation_result_and_stores_nothing()
    {
        var csv = Parcels(Site.Own, 1_000, 100, factor: 100);

        using var preview = await UploadAsync(
            "shop.parcels/import/preview?append=true",
            csv,
            HttpStatusCode.OK
        );

        Assert.Equal(["Validation would block these rows"], Texts(preview, "#validation"));
        Assert.True(
            preview.Shows(Site.Own.Marker("cell")) && preview.Shows(Site.Own.Marker("column"))
        );
        Assert.Empty(preview.FindProblems(Site.Console));
        Assert.Equal(
            [1, 2],
            (await Site.Own.Client.Datasets.GetAsync("shop.parcels", Token)).Versions
        );
        var store = Site.Own.Services.GetRequiredService<IArtifactStore>();
        Assert.Null(await store.FindAsync(ArtifactId.Of(Encoding.UTF8.GetBytes(csv)), Token));
    }

    [Fact]
    public async Task A_preview_of_an_append_to_a_private_dataset_shows_only_the_columns()
    {
        using var preview = await UploadAsync(
            "shop.secret/import/preview?append=true",
            Parcels(Site.Own, 1_000, 4),
            HttpStatusCode.OK
        );

        Assert.Equal(3, preview.QuerySelectorAll("tbody tr").Length);
        Assert.False(preview.Shows(Site.Own.Marker("cell")));
        Assert.DoesNotMatch(@"\d", preview.Body!.TextContent);
    }

    [Theory]
    [InlineData("shop.unsent/import", "", HttpStatusCode.BadRequest)]
    [InlineData("shop.unsent/import", "wrong", HttpStatusCode.BadRequest)]
    [InlineData("shop.unsent/import/preview", "", HttpStatusCode.BadRequest)]
    [InlineData("unsent/import", null, HttpStatusCode.Forbidden)]
    [InlineData("unsent/import/preview", null, HttpStatusCode.Forbidden)]
    public async Task An_upload_needs_the_pages_token_and_a_role_in_the_datasets_project(
        string path,
        string? token,
        HttpStatusCode status
    )
    {
        using var error = await UploadAsync(path, "x\n1\n", status, token);

        Assert.DoesNotContain(
            await Site.Own.Client.Datasets.ListAsync(cancellationToken: Token).ToListAsync(Token),
            dataset => dataset.Name.EndsWith("unsent", StringComparison.Ordinal)
        );
    }

    private async Task<IHtmlDocument> UploadAsync(
        string path,
        string csv,
        HttpStatusCode status,
        string? token = null
    )
    {
        using var page = await OpenAsync("import");
        using var file = new StringContent(csv);
        using var body = new MultipartFormDataContent { { file, "file", "upload.csv" } };
        body.Headers.Add(
            "RequestVerificationToken",
            token ?? page.QuerySelector<IHtmlInputElement>("#import [type=hidden]")!.Value
        );

        using var response = await Site.Viewer.PostAsync($"datasets/{path}", body, Token);
        Assert.Equal(status, response.StatusCode);
        return PageMarkup.Parse(await response.Content.ReadAsStringAsync(Token));
    }
}
