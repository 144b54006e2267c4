using System.Net;
using AngleSharp.Dom;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Console.Tests.Audit;

public sealed class AuditSweep(SweepSite site, Browser browser)
    : PageSweep<AuditSweep>(site, browser),
        ISweptArea
{
    private const string Seeded = "audit?action=seeded.";

    public static SweptPage[] Pages => [new(Seeded, "actor", "subject", "detail", "origin")];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var log = project.Services.GetRequiredService<IAuditLog>();
        foreach (var outcome in Enum.GetValues<AuditOutcome>())
        {
            var asked = new AuditEntry(
                outcome is AuditOutcome.Failed ? "ann" : project.Hostile("actor"),
                "seeded.change",
                $"model/{project}.{project.Hostile("subject")}",
                AuditOutcome.Asked,
                project.Hostile("detail"),
                project.Hostile("origin"),
                $"{project}-{outcome}"
            );
            await log.RecordAsync(asked, Token);
            await log.RecordAsync(asked with { Outcome = outcome }, Token);
        }
    }

    [Theory]
    [InlineData("", "failed,rejected,done,no outcome")]
    [InlineData("&outcome=refused", "rejected")]
    [InlineData("&outcome=asked", "no outcome")]
    [InlineData("&actor=ann&subject=model/shop.&from=2020-01-01T00:00&to=", "failed")]
    [InlineData("&to=2020-01-01T00:00", "")]
    [InlineData("&request=shop-Done", "done,requested")]
    public async Task Each_change_is_listed_once_and_filters_narrow_the_list(
        string filters,
        string outcomes
    ) => Assert.Equal(outcomes, Outcomes(await Site.Viewer.OpenAsync(Seeded + filters)));

    [Fact]
    public async Task Paging_keeps_the_filters_and_an_unknown_outcome_is_rejected()
    {
        var first = await Site.Viewer.OpenAsync($"{Seeded}&limit=3");
        var second = await Site.Viewer.OpenAsync(
            first.QuerySelector("a[rel=next]")!.GetAttribute("href")!
        );

        Assert.Equal("no outcome", Outcomes(second));
        Assert.Contains(
            "got '1'",
            (await Site.Viewer.OpenAsync("audit?outcome=1", HttpStatusCode.BadRequest)).Words()
        );
    }

    private static string Outcomes(IElement page) =>
        string.Join(',', page.QuerySelectorAll("tbody .pill").Select(pill => pill.TextContent));
}
