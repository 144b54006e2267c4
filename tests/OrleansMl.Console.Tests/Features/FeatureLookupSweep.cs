using System.Net;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Features;

public sealed class FeatureLookupSweep(SweepSite site, Browser browser)
    : PageSweep<FeatureLookupSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [new("features/{p}.prices?key.item=tea&at=2026-03-02", "note")];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var file = await project.WriteAsync(
            "prices.csv",
            $"item,day,price,note\ntea,2026-02-01,2.5,old\ntea,2026-03-01,3.25,{project.Csv("note")}\n"
        );
        await project.Client.Datasets.ImportAsync(
            $"{project}.prices",
            [file],
            cancellationToken: Token
        );
        await project.Client.Features.SaveAsync(
            $"{project}.prices",
            $"dataset: {project}.prices\nkeys: [item]\ntime: day\nttl: 40d\nfeatures: [price, note]",
            cancellationToken: Token
        );

        while (
            (
                await project.Client.Features.GetAsync(
                    $"{project}.prices",
                    cancellationToken: Token
                )
            ).Published
                is not { Keys: > 0 }
        )
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Token);
    }

    [Theory]
    [InlineData(
        "tea&at=2026-02-11",
        "2.5",
        "found As of 2026-02-11 00:00:00 UTC, the key's newest data is from 2026-02-01 00:00:00 UTC and is 10 days old."
    )]
    [InlineData("tea&at=2026-03-01 12:00", "3.25", "is 12 h old.")]
    [InlineData("tea&at=2026-06-01", "missing", "is 92 days old, which exceeds the view's ttl.")]
    [InlineData("coffee&at=", "missing", "not found")]
    public async Task A_keys_values_are_those_known_at_the_given_time(
        string query,
        string price,
        string status
    )
    {
        var page = await Site.Viewer.OpenAsync($"features/shop.prices?key.item={query}");

        Assert.Equal($"price {price}", page.RowWith("price"));
        Assert.Contains(
            status,
            string.Join(
                ' ',
                page.QuerySelector(".lookup > p")!
                    .TextContent.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            )
        );
    }

    [Fact]
    public async Task An_invalid_time_is_reported_next_to_the_form()
    {
        var page = await Site.Viewer.OpenAsync(
            "features/shop.prices?key.item=tea&at=soon",
            HttpStatusCode.BadRequest
        );

        Assert.Contains("got 'soon'", page.QuerySelector(".lookup [role=alert]")!.Words());
    }
}
