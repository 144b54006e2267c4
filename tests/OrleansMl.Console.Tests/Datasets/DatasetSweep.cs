using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Browsing;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Services.Datasets.Browsing;

namespace OrleansMl.Console.Tests.Datasets;

public sealed partial class DatasetSweep(SweepSite site, Browser browser)
    : PageSweep<DatasetSweep>(site, browser),
        ISweptArea
{
    private static readonly DatasetImportOptions Append = new() { Append = true };

    public static SweptPage[] Pages =>
        [
            new("datasets?q=parcels", "file"),
            new("datasets/{p}.rows", "column", "cell", "class"),
            new("datasets/{p}.secret", "column", "declared"),
            new("datasets/{p}.rows/column?column={hostile}&by=split", "column", "cell"),
            new("datasets/{p}.rows/rows?q=javascript", "column", "cell", "class"),
            new("datasets/{p}.parcels/versions", "file"),
            new("datasets/{p}.parcels/compare?version=2", "column", "cell"),
            new("datasets/{p}.parcels/validation?version=2", "column", "reason", "expectations"),
            new("datasets/{p}.parcels/verdict?version=2", "column"),
            new("datasets/{p}.parcels/versions/1/export?format=csv") { IsDownload = true },
            new("datasets/{p}.parcels/import") { IsDownload = true },
            new("import"),
        ];

    // Version 2 of {p}.parcels has the weights in grams, and is blocked.
    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var datasets = project.Client.Datasets;
        project.Values["hostile"] = project.Hostile("column");

        await ImportAsync(project, $"{project}.parcels", Parcels(project, 0, 200));
        await datasets.ExpectAsync(
            $"{project}.parcels",
            $"min_rows: 1 # {project.Hostile("expectations")}",
            project.Token
        );
        await ImportAsync(
            project,
            $"{project}.parcels",
            Parcels(project, 200, 100, factor: 1_000),
            Append
        );
        await datasets.BlockAsync(
            $"{project}.parcels",
            2,
            project.Hostile("reason"),
            project.Token
        );

        var declared = new Dictionary<string, PublicColumn>
        {
            ["kind"] = new() { Values = [project.Hostile("declared"), "box"] },
        };
        await datasets.SetPrivacyAsync(
            $"{project}.secret",
            new PrivacyPolicy { Epsilon = 1, Columns = declared },
            project.Token
        );
        await ImportAsync(project, $"{project}.secret", Parcels(project, 0, 237));
    }

    [Fact]
    public async Task Columns_show_their_statistics_and_link_to_the_matching_rows_and_the_models()
    {
        using var page = await OpenAsync("datasets/shop.rows");
        var cards = page.QuerySelectorAll("article")
            .ToDictionary(card => card.QuerySelector("h2")!.TextContent);

        Assert.Equal(["0", "99.5", "57.73", "199"], Texts(cards["id"], "dd"));
        Assert.Equal(["66.5%", "33.5%"], Texts(cards[Site.Own.Hostile("column")], ".num"));
        Assert.NotNull(page.QuerySelector("a[href='models/shop.model/versions/1']"));

        // The condition quotes a name and a value that contain both kinds of quotes.
        using var rows = await OpenAsync(
            cards[Site.Own.Hostile("column")].QuerySelector("li a")!.GetAttribute("href")!
        );
        Assert.Contains("1–50 of 133 matching rows", rows.Body!.TextContent);
    }

    [Fact]
    public async Task Filtered_rows_are_paged_across_shards()
    {
        using var page = await OpenAsync(
            "datasets/shop.parcels/rows?version=2&where=ID%253=0&q=BOX&offset=30"
        );

        Assert.Equal(
            Enumerable.Range(30, 20).Select(i => $"{6 * i}"),
            Texts(page, "tbody td:first-of-type")
        );
        Assert.Contains("31–50 of 50 matching rows", page.Body!.TextContent);
    }

    [Fact]
    public async Task A_search_that_runs_out_of_time_continues_where_it_stopped()
    {
        var services = Site.Own.Services;
        var rows = new DatasetRows(
            services.GetRequiredService<ILocalArtifacts>(),
            services.GetRequiredService<IDatasetShards>(),
            services.GetRequiredService<IRowExpressions>(),
            TimeProvider.System
        )
        {
            TimeLimit = TimeSpan.Zero,
        };
        var version = await Site.Own.Client.Datasets.GetVersionAsync("shop.parcels", 2, Token);

        List<RowMatches> parts = [];
        for (long? from = 0; from is not null; from = parts[^1].StoppedAt)
            parts.Add(
                await rows.FindAsync(
                    version,
                    new RowFilter("id % 7 = 0"),
                    from.Value,
                    0,
                    100,
                    Token
                )
            );

        Assert.True(parts.Count > 2);
        Assert.Equal(
            Enumerable.Range(0, 43).Select(i => 7L * i),
            parts.SelectMany(part => part.Positions)
        );
    }

    [Fact]
    public async Task An_invalid_condition_is_explained_below_the_form()
    {
        using var page = await OpenAsync(
            "datasets/shop.parcels/rows?where=knd='box'",
            HttpStatusCode.BadRequest
        );

        Assert.Contains("did you mean 'kind'", page.QuerySelector("[role=alert]")!.TextContent);
        Assert.Equal("knd='box'", page.QuerySelector<IHtmlInputElement>("#where")!.Value);
    }

    [Fact]
    public async Task Images_are_shown_as_images()
    {
        var file = await Site.Own.WriteAsync(
            "images-idx3-ubyte",
            "\0\0\b\u0003\0\0\0\u0002\0\0\0\u0001\0\0\0\u0003abcdef"
        );
        await Site.Own.Client.Datasets.ImportAsync("shop.images", [file], cancellationToken: Token);

        using var page = await OpenAsync("datasets/shop.images/rows?offset=1");

        var source = Assert.Single(page.QuerySelectorAll("main img")).GetAttribute("src")!;
        var png = Convert.FromBase64String(source["data:image/png;base64,".Length..]);
        using var pixels = new StreamReader(
            new System.IO.Compression.ZLibStream(
                new MemoryStream(png[41..^16]),
                System.IO.Compression.CompressionMode.Decompress
            )
        );
        Assert.Equal("\0def", await pixels.ReadToEndAsync(Token));
    }

    [Fact]
    public async Task A_blocked_version_stands_out_and_the_comparison_puts_its_fault_first()
    {
        using var list = await OpenAsync("datasets?q=parcels");
        using var versions = await OpenAsync("datasets/shop.parcels/versions");
        using var comparison = await OpenAsync("datasets/shop.parcels/compare?version=2");

        Assert.Equal(["version 2 blocked"], Texts(list, ".pill.bad"));
        Assert.Equal(["Version 2"], Texts(versions, ".data-blocked th a"));
        Assert.Equal(["300", "100", "3", "2"], Texts(comparison, ".facts dd:first-of-type"));
        Assert.Equal(["id", Site.Own.Hostile("column"), "kind"], Texts(comparison, "article h2"));
        Assert.Equal(["drift", "drift", "no drift"], Texts(comparison, "article .pill"));
    }

    [Fact]
    public async Task Unblocking_needs_the_forms_token_and_a_reason_and_is_audited()
    {
        var client = Site.Own.Client;
        await ImportAsync(Site.Own, "shop.judged", "x\n1\n2\n");
        await client.Datasets.BlockAsync("shop.judged", 1, "doubtful", Token);
        using var page = await OpenAsync("datasets/shop.judged/verdict");
        var fields = page.QuerySelectorAll<IHtmlInputElement>("main input")
            .ToDictionary(input => input.Name!, input => input.Value);

        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(fields));
        fields["reason"] = "checked with the warehouse";
        Assert.Equal(
            HttpStatusCode.BadRequest,
            await PostAsync(fields.Where(field => !field.Key.Contains("Token")))
        );
        Assert.Equal(0, (await client.Datasets.GetAsync("shop.judged", Token)).LatestVersion);
        Assert.Equal(HttpStatusCode.OK, await PostAsync(fields));

        var verdict = Assert.Single(
            (await client.Datasets.GetAsync("shop.judged", Token)).Verdicts
        );
        var audit = await client.Keys.AuditAsync(
            subject: "dataset/shop.judged",
            cancellationToken: Token
        );
        Assert.Equal((false, fields["reason"]), (verdict.IsBlocked, verdict.Reason));
        Assert.Contains(audit.Items, record =>
            record.Actor == verdict.By && record.Detail == $"unblock version 1: {verdict.Reason}"
        );

        async Task<HttpStatusCode> PostAsync(IEnumerable<KeyValuePair<string, string>> values)
        {
            using var form = new FormUrlEncodedContent(values);
            using var response = await Site.Viewer.PostAsync(
                "datasets/shop.judged/verdict",
                form,
                Token
            );
            return response.StatusCode;
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("/rows")]
    [InlineData("/column?column=kind")]
    [InlineData("/versions")]
    [InlineData("/compare?against=1")]
    [InlineData("/validation")]
    public async Task A_private_dataset_shows_no_rows_or_statistics(string path)
    {
        using var page = await OpenAsync($"datasets/shop.secret{path}");

        Assert.Contains("private", Texts(page, ".pill"));
        Assert.False(page.Shows(Site.Own.Marker("cell")));
        Assert.DoesNotContain("237", page.Body!.TextContent);
        Assert.Empty(page.QuerySelectorAll("main svg, a[download]"));
    }

    [Fact]
    public async Task A_shared_dataset_can_be_read_but_not_changed_until_the_share_ends()
    {
        await ImportAsync(Site.Own, "lent", "x\n1\n2\n");
        var share = new ProjectShare
        {
            Kind = ResourceKind.Dataset,
            Name = "lent",
            With = "shop",
        };

        await Site.Own.Client.Projects.ShareAsync(share, Token);
        using var shared = await OpenAsync("datasets/lent");
        using var import = await OpenAsync("datasets/lent/import", HttpStatusCode.Forbidden);
        using var verdict = await OpenAsync("datasets/lent/verdict", HttpStatusCode.Forbidden);
        await Site.Own.Client.Projects.UnshareAsync(share, Token);
        using var unshared = await OpenAsync("datasets/lent", HttpStatusCode.Forbidden);

        Assert.Equal(["x"], Texts(shared, "article h2"));
        Assert.Null(shared.QuerySelector("a[href$='/import']"));
    }

    private static string Parcels(SweepProject project, int first, int count, int factor = 1) =>
        $"id,{project.Csv("column")},kind\n"
        + string.Concat(
            Enumerable
                .Range(first, count)
                .Select(id =>
                    $"{id},{(1 + (id * 7 % 20)) * factor},{(id % 2 == 0 ? "box" : project.Csv("cell"))}\n"
                )
        );

    private static async Task<DatasetManifest> ImportAsync(
        SweepProject project,
        string name,
        string csv,
        DatasetImportOptions? options = null
    ) =>
        await project.Client.Datasets.ImportAsync(
            name,
            [await project.WriteAsync($"{project.Marker("file")}.csv", csv)],
            options,
            cancellationToken: project.Token
        );

    private static IEnumerable<string> Texts(IParentNode parent, string selector) =>
        parent.QuerySelectorAll(selector).Select(element => element.TextContent.Trim());

    private async Task<IHtmlDocument> OpenAsync(
        string path,
        HttpStatusCode status = HttpStatusCode.OK
    )
    {
        using var response = await Site.Viewer.GetAsync(path, Token);
        Assert.Equal(status, response.StatusCode);
        return PageMarkup.Parse(await response.Content.ReadAsStringAsync(Token));
    }
}
