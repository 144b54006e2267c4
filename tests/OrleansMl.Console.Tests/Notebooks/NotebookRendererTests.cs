using System.Text.Json;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Notebooks;

namespace OrleansMl.Console.Tests.Notebooks;

public sealed class NotebookRendererTests
{
    [Theory]
    [InlineData(
        "<p onclick='alert(1)' style='position:fixed' id=main>a<script>alert(1)</script></p>",
        "<p>a</p>"
    )]
    [InlineData("<style>@import 'https://example.org/a.css';</style><b>a</b>", "<b>a</b>")]
    [InlineData("<a href=' javascript:alert(1)'>a</a><a href='sign-out'>b</a>", "<a>a</a><a>b</a>")]
    [InlineData("<a href='data:image/svg+xml;base64,AA=='>a</a>", "<a>a</a>")]
    [InlineData(
        "<img src='https://example.org/a.png' alt='<b>'>",
        "[external image not loaded: &lt;b&gt;]"
    )]
    [InlineData(
        "<form action=x><button>a</button></form><iframe src=x></iframe><svg onload=x></svg>",
        "a"
    )]
    [InlineData("<meta http-equiv=refresh content=0><base href=//example.org>a", "a")]
    [InlineData(
        "<img src='data:image/png;base64,AA=='>",
        "<img src=\"data:image/png;base64,AA==\" alt=\"\">"
    )]
    [InlineData(
        "<table class=x><tr><td colspan=2>1</td></tr></table>",
        "<table><tbody><tr><td colspan=\"2\">1</td></tr></tbody></table>"
    )]
    public void Html_outputs_keep_their_content_but_cannot_run_or_load_anything(
        string html,
        string shown
    ) => Assert.Equal(shown, RenderData(new() { ["text/html"] = html }));

    [Theory]
    [InlineData("<div>")]
    [InlineData("<template>")]
    [InlineData("<b><table><td>")]
    public void Deeply_nested_html_falls_back_to_plain_text(string tag) =>
        Assert.StartsWith(
            "<pre class=\"stdout\">plain</pre>",
            RenderData(
                new()
                {
                    ["text/html"] = string.Concat(Enumerable.Repeat(tag, 200_000)) + "deep",
                    ["text/plain"] = "plain",
                }
            ),
            StringComparison.Ordinal
        );

    [Fact]
    public void Svg_is_shown_as_an_image_and_a_forged_png_cannot_leave_its_attribute()
    {
        Assert.Equal(
            "<img src=\"data:image/svg+xml;base64,PHN2Zy8+\" alt=\"\">",
            RenderData(new() { ["image/svg+xml"] = "<svg/>" })
        );
        Assert.Equal(
            "<img src=\"data:image/png;base64,&quot;&gt;&lt;b&gt;\" alt=\"\">",
            RenderData(new() { ["image/png"] = "\"><b>" })
        );
    }

    [Fact]
    public void Markdown_is_sanitized_and_shows_its_attachments()
    {
        var html = Render(
            new
            {
                cell_type = "markdown",
                source = "# Title\n[a](javascript:alert(1)) <script>alert(1)</script> ![p](attachment:p.png)",
                attachments = new Dictionary<string, Dictionary<string, string>>
                {
                    ["p.png"] = new() { ["image/png"] = "AA==" },
                },
            }
        );

        Assert.Contains("<h1>Title</h1>", html, StringComparison.Ordinal);
        Assert.Contains("src=\"data:image/png;base64,AA==\"", html, StringComparison.Ordinal);
        Assert.DoesNotContain("alert", html, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repeated_attachment_cannot_multiply_the_size_of_the_page()
    {
        var html = Render(
            new
            {
                cell_type = "markdown",
                source = string.Concat(Enumerable.Repeat("![](attachment:a) ", 200)),
                attachments = new
                {
                    a = new Dictionary<string, string> { ["image/png"] = new('A', 50_000) },
                },
            }
        );

        Assert.InRange(html.Length, 50_000, 1_500_000);
        Assert.Contains("repeats its images too often", html, StringComparison.Ordinal);
    }

    [Fact]
    public void Terminal_colors_become_classes_and_a_progress_bar_shows_its_last_state() =>
        Assert.Equal(
            "100%\n<span class=\"ansi-1\">&lt;Error&gt;</span> x",
            TerminalText.ToHtml("10%\r100%\r\n\e[0;31m<Error>\e[39m \e[38;5;34mx\e[K")
        );

    private static string RenderData(Dictionary<string, string> data) =>
        Render(
            new
            {
                cell_type = "code",
                outputs = new[] { new { output_type = "display_data", data } },
            }
        );

    private static string Render(object cell) =>
        Assert.Single(
            NotebookRenderer
                .Render(JsonSerializer.SerializeToElement(new { cells = new[] { cell } }))[0]
                .Html
        );
}
