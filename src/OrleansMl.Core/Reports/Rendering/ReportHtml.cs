using System.Globalization;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Charts;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Core.Reports.Rendering;

/// <summary>Renders a report as HTML without scripts or inline styles, for a standalone file and for the console.</summary>
public static class ReportHtml
{
    /// <summary>The content security policy of a standalone file, which needs nothing from elsewhere.</summary>
    public const string Policy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:";

    /// <summary>Longer tables are collapsed.</summary>
    private const int MaxOpenRows = 25;

    /// <summary>The styles of <see cref="RenderBody"/>. They take their colors from the page's variables.</summary>
    public static string StyleSheet { get; } = ReadResource("report.css");

    /// <summary>The color variables for the light and the dark scheme, which the web console shares.</summary>
    public static string Theme { get; } = ReadResource("theme.css");

    private static string PageStyleSheet { get; } = ReadResource("report-page.css");

    /// <summary>Returns a self-contained HTML document.</summary>
    public static string Render(ModelReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        return RenderPage(ReportFormat.Title(report), RenderBody(report, address: ""));
    }

    /// <summary>Returns a self-contained HTML document around a fragment that this class has rendered.</summary>
    internal static string RenderPage(string title, string body) =>
        new Markup()
            .Add($"<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">")
            .Add($"<meta http-equiv=\"Content-Security-Policy\" content=\"{Policy}\">")
            .Add($"<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">")
            .Add($"<title>{title}</title><link rel=\"icon\" href=\"data:,\">\n<style>\n")
            .AddTrusted(Theme + PageStyleSheet + StyleSheet)
            .Add($"</style></head>\n<body><main><h1>{title}</h1>\n")
            .AddTrusted(body)
            .Add($"</main></body></html>\n")
            .ToString();

    /// <summary>Returns one section below some paragraphs, as a fragment.</summary>
    internal static string RenderSection(IEnumerable<string> paragraphs, ReportSection section)
    {
        var html = new Markup().Add($"<div class=\"report\"><header>");
        foreach (var paragraph in paragraphs)
            html.Add($"<p>{paragraph}</p>");
        AddSection(html.Add($"</header>\n"), section);
        return html.Add($"</div>\n").ToString();
    }

    /// <summary>Returns the report without its title, as a fragment for a page that includes <see cref="StyleSheet"/>.</summary>
    /// <param name="report">The report.</param>
    /// <param name="address">The page's address, for links to sections from a page that has a base element; otherwise empty.</param>
    public static string RenderBody(ModelReport report, string address)
    {
        ArgumentNullException.ThrowIfNull(report);
        var created = report.CreatedAt.UtcDateTime.ToString(
            "yyyy-MM-dd HH:mm",
            CultureInfo.InvariantCulture
        );
        var html = new Markup().Add(
            $"<div class=\"report\"><header><p>{report.Basis} <span class=\"muted\">Computed {created} UTC with seed {report.Seed}.</span></p>"
        );
        AddNotes(html, report.Notes);

        html.Add($"<nav aria-label=\"Sections of the report\">");
        foreach (var section in ReportFormat.Sections(report))
            html.Add($"<a href=\"{address}#section-{section.Name}\">{section.Title}</a>");
        html.Add($"</nav></header>\n");

        AddFindings(html, report, address);
        foreach (var section in ReportFormat.Sections(report))
            AddSection(html, section);
        return html.Add($"</div>\n").ToString();
    }

    /// <summary>Returns charts side by side, as a fragment for a page that includes <see cref="StyleSheet"/>.</summary>
    public static string RenderCharts(IEnumerable<ReportChart> charts)
    {
        ArgumentNullException.ThrowIfNull(charts);
        var html = new Markup().Add($"<div class=\"report\"><div class=\"plots\">");
        foreach (var chart in charts)
            AddChart(html, chart);
        return html.Add($"</div></div>").ToString();
    }

    private static void AddFindings(Markup html, ModelReport report, string address)
    {
        html.Add($"<section class=\"card\"><h2>Findings</h2>");
        if (report.Findings.Count == 0)
        {
            html.Add($"<p>{ReportFormat.NoFindings}</p></section>\n");
            return;
        }

        html.Add($"<ul class=\"findings\">");
        foreach (var finding in report.Findings)
        {
            var severity = finding.Severity.ToString();
            html.Add(
                $"<li class=\"{severity.ToLowerInvariant()}\"><span class=\"severity\">{severity}</span><div>"
            );
            html.Add(
                $"<p><strong>{finding.Message}</strong></p><p>{finding.Figure}</p><p class=\"muted\">{finding.Advice}"
            );
            if (
                ReportFormat
                    .Sections(report)
                    .FirstOrDefault(section => section.Name == finding.Section) is
                { } source
            )
                html.Add($" <a href=\"{address}#section-{source.Name}\">{source.Title}</a>");
            html.Add($"</p></div></li>");
        }
        html.Add($"</ul></section>\n");
    }

    private static void AddSection(Markup html, ReportSection section)
    {
        html.Add($"<section class=\"card\" id=\"section-{section.Name}\"><h2>{section.Title}</h2>");
        if (section.Error is { } error)
            html.Add(
                $"<p class=\"failure\"><strong>This section is incomplete.</strong> {error}</p>"
            );

        if (section.Metrics.Count > 0)
            AddMetrics(html, section);

        if (section.Charts.Count > 0)
        {
            html.Add($"<div class=\"plots\">");
            foreach (var chart in section.Charts)
                AddChart(html, chart);
            html.Add($"</div>");
        }

        foreach (var table in section.Tables)
        {
            AddHeading(html, table.Title, table.Description);
            AddTable(
                html,
                table,
                table.Rows.Count > MaxOpenRows ? $"Show {table.Rows.Count:N0} rows" : null
            );
        }

        foreach (var gallery in section.Galleries)
            AddGallery(html, gallery);
        AddNotes(html, section.Notes);
        html.Add($"</section>\n");
    }

    private static void AddMetrics(Markup html, ReportSection section)
    {
        html.Add($"<dl class=\"metrics\">");
        foreach (var metric in section.Metrics)
        {
            html.Add(
                $"<div><dt>{metric.Title}</dt><dd><strong>{ReportFormat.Number(metric.Value)}</strong>"
            );
            if (metric.Interval is not null)
                html.Add(
                    $" <span title=\"95% confidence interval\">{ReportFormat.Interval(metric.Interval)}</span>"
                );
            html.Add($"</dd><dd><code>{section.Name}.<wbr>{metric.Name}</code></dd></div>");
        }
        html.Add($"</dl>");
    }

    private static void AddChart(Markup html, ReportChart chart)
    {
        html.Add($"<figure class=\"plot\"><h3>{chart.Title}</h3>");
        ChartSvg.Add(html, chart);
        if (chart.Description.Length > 0)
            html.Add($"<p class=\"muted\">{chart.Description}</p>");
        if (ReportFormat.ValuesOf(chart) is { Rows.Count: > 0 } values)
            AddTable(html, values, "Show the values");
        html.Add($"</figure>\n");
    }

    /// <summary>Adds a table, collapsed behind a summary if there is one.</summary>
    private static void AddTable(Markup html, ReportTable table, string? summary)
    {
        if (summary is not null)
            html.Add($"<details><summary>{summary}</summary>");

        var classes = table
            .Columns.Select((_, column) => ReportFormat.IsNumeric(table, column) ? "num" : "words")
            .ToList();
        html.Add(
            $"<div class=\"scroll\" role=\"group\" aria-label=\"{table.Title}\" tabindex=\"0\"><table><thead><tr>"
        );
        foreach (var (name, style) in table.Columns.Zip(classes))
            html.Add($"<th scope=\"col\" class=\"{style}\">{name}</th>");
        html.Add($"</tr></thead><tbody>");

        foreach (var row in table.Rows)
        {
            html.Add($"<tr>");
            foreach (var (column, (cell, style)) in row.Zip(classes).Index())
            {
                var text = cell.ToString();
                var length = text.Length > 24 ? " long" : "";
                if (column == 0)
                    html.Add($"<th scope=\"row\" class=\"{style}{length}\">{text}</th>");
                else
                    html.Add($"<td class=\"{style}{length}\">{text}</td>");
            }
            html.Add($"</tr>");
        }

        html.Add($"</tbody></table></div>");
        if (summary is not null)
            html.Add($"</details>");
    }

    private static void AddGallery(Markup html, ReportGallery gallery)
    {
        AddHeading(html, gallery.Title, gallery.Description);
        html.Add($"<div class=\"gallery\">");
        foreach (var row in gallery.Images.Chunk(Math.Max(1, gallery.PerRow ?? 1)))
        {
            html.Add($"<div>");
            foreach (var image in row)
            {
                html.Add($"<figure>");
                if (PngEncoder.Encode(image) is { } png)
                    html.Add(
                        $"<img alt=\"{image.Caption}\" src=\"data:image/png;base64,{Convert.ToBase64String(png)}\">"
                    );
                html.Add($"<figcaption>{image.Caption}</figcaption></figure>");
            }
            html.Add($"</div>");
        }
        html.Add($"</div>\n");
    }

    private static void AddHeading(Markup html, string title, string description)
    {
        html.Add($"<h3>{title}</h3>");
        if (description.Length > 0)
            html.Add($"<p class=\"muted\">{description}</p>");
    }

    private static void AddNotes(Markup html, IReadOnlyList<string> notes)
    {
        if (notes.Count == 0)
            return;

        html.Add($"<ul class=\"notes\">");
        foreach (var note in notes)
            html.Add($"<li>{note}</li>");
        html.Add($"</ul>");
    }

    private static string ReadResource(string name)
    {
        using var reader = new StreamReader(
            typeof(ReportHtml).Assembly.GetManifestResourceStream(name)!
        );
        return reader.ReadToEnd();
    }
}
