using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Operations;

/// <summary>Tests a reverse proxy that serves the gateway under /team/ml, strips the prefix and forwards it.</summary>
public sealed partial class PrefixProxyTests(CasesSilo silo)
{
    private const string Prefix = "/team/ml";

    [Theory]
    [InlineData("/console")]
    [InlineData("/console/models")]
    [InlineData("/console/runs?phase=failed")]
    [InlineData("/docs")]
    public async Task A_pages_links_stay_below_its_path(string page)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, page);
        request.Headers.Add("X-Forwarded-Prefix", Prefix);
        using var answer = await silo.Http.SendAsync(
            request,
            TestContext.Current.CancellationToken
        );
        var html = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        var links = Link().Matches(html).Select(match => match.Groups["to"].Value).ToList();
        var asked = new Uri($"http://proxy.example{Prefix}{page}");
        var from = Base().Match(html) is { Success: true } found
            ? new Uri(asked, found.Groups["to"].Value)
            : asked;

        Assert.True(answer.IsSuccessStatusCode, html);
        Assert.NotEmpty(links);
        Assert.All(links, link =>
            Assert.StartsWith(
                $"http://proxy.example{Prefix}/",
                new Uri(from, link).AbsoluteUri,
                StringComparison.Ordinal
            )
        );
    }

    [GeneratedRegex(@"(?<!<base )(href|src|action)=""(?<to>[^""]*)""")]
    private static partial Regex Link();

    [GeneratedRegex(@"<base href=""(?<to>[^""]*)""")]
    private static partial Regex Base();
}
