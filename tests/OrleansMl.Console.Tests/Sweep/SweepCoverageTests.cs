using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Template;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;

namespace OrleansMl.Console.Tests.Sweep;

public sealed class SweepCoverageTests(ConsoleWorld world)
{
    // These show nothing that a user wrote: they serve files or redirect.
    private static readonly string[] NotPages =
    [
        "/console/assets/{name}",
        "/console/sign-in/provider",
        "/console/sign-in/callback",
    ];

    [Fact]
    public void Every_page_of_the_console_is_in_the_sweep()
    {
        var routes = world
            .Silo.Services.AllRoutes()
            .Where(route =>
                route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods.Contains("GET")
                == true
            )
            .Select(route => route.RoutePattern)
            .Where(route => route.RawText!.StartsWith("/console", StringComparison.Ordinal))
            .OrderBy(route => route.InboundPrecedence)
            .ToList();

        var swept = typeof(ISweptArea)
            .Assembly.GetTypes()
            .Where(type => type.IsClass && type.IsAssignableTo(typeof(ISweptArea)))
            .SelectMany(area =>
                (SweptPage[])area.GetProperty(nameof(ISweptArea.Pages))!.GetValue(null)!
            )
            .Select(page => $"/console/{page.Path.Split('?')[0]}")
            .Select(path =>
                routes.First(route => new TemplateMatcher(new(route), []).TryMatch(path, []))
            );

        var missing = routes.Except(swept).Select(route => route.RawText).Except(NotPages).ToList();
        Assert.True(
            missing.Count == 0,
            $"Add these routes to an ISweptArea:\n{string.Join('\n', missing)}"
        );
    }

    [Theory]
    [InlineData("<p title=''><b x-hostile>'>", "became markup")]
    [InlineData("<img src='x' onerror='alert(1)'>", "Inline code")]
    [InlineData("<script>alert(1)</script>", "Inline code")]
    [InlineData("<a href='javascript:alert(1)'>", "scheme javascript")]
    [InlineData("<a href='/console/runs'>", "leaves the proxy's path")]
    [InlineData("<a href='?sort=name'>", "against <base>")]
    public void The_markup_check_detects_a_violation(string html, string problem)
    {
        using var page = PageMarkup.Parse(html);

        var found = page.FindProblems(new Uri($"http://127.0.0.1{SweepSite.PathBase}/console/"));

        Assert.Contains(problem, Assert.Single(found));
    }
}
