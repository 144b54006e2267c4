using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Projects;

/// <summary>Removes the series of other projects from a page of Prometheus metrics.</summary>
public static partial class ProjectMetrics
{
    /// <summary>Wraps a scraping endpoint, so that it filters its response for callers who cannot read all projects.</summary>
    public static void Filter(EndpointBuilder endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        var scrape = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = context =>
            Caller.Visible(context, kind: null) is { } visible
                ? ScrapeAsync(context, scrape, visible)
                : scrape(context);
    }

    /// <summary>Checks whether a line is shown. A series that names no resource describes the silo, and belongs to the default project.</summary>
    internal static bool Shows(string line, NameFilter visible)
    {
        if (line.StartsWith('#'))
            return true;

        var namesResource = false;
        foreach (var label in Label().Matches(line).AsEnumerable())
        {
            var value = label.Groups["value"].Value;
            bool? isVisible = label.Groups["name"].Value switch
            {
                "project" => visible.Projects.Contains(value),
                "model" or "dataset" or "view" or "topic" => visible.Includes(value),
                "flow" or "schedule" or "job" or "run" => visible.Includes(value),
                // This series names a pipeline's step but not the pipeline.
                "holds" => false,
                _ => null,
            };
            if (isVisible == false)
                return false;
            namesResource |= isVisible == true;
        }
        return namesResource || visible.Projects.Contains(ProjectSnapshot.DefaultName);
    }

    private static async Task ScrapeAsync(
        HttpContext context,
        RequestDelegate scrape,
        NameFilter visible
    )
    {
        // The page must be uncompressed to be filtered.
        context.Request.Headers.AcceptEncoding = default;
        var body = context.Response.Body;
        using var page = new MemoryStream();
        context.Response.Body = page;
        try
        {
            await scrape(context);
            await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        }
        finally
        {
            context.Response.Body = body;
        }

        var lines = Encoding
            .UTF8.GetString(page.GetBuffer(), 0, (int)page.Length)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => Shows(line, visible));
        context.Response.ContentLength = null;
        await context.Response.WriteAsync(
            string.Concat(lines.Select(line => $"{line}\n")),
            context.RequestAborted
        );
    }

    [GeneratedRegex("""(?<name>\w+)="(?<value>(?:[^"\\]|\\.)*)["]""", RegexOptions.NonBacktracking)]
    private static partial Regex Label();
}
