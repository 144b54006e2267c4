using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports.Rendering;

namespace OrleansMl.Core.Tests.Reports;

public sealed partial class ReportRenderingTests
{
    private const string Text = "\"'><b>x\u001b[2J&";

    [Fact]
    public void Every_string_of_a_report_stays_text()
    {
        var report = Report([0.2, 0.9]);
        using var terminal = new StringWriter(CultureInfo.InvariantCulture);

        var html = ReportHtml.Render(report);
        ReportText.Write(report, terminal);

        Assert.DoesNotContain("<b>", html);
        Assert.DoesNotContain("\"'", html);
        Assert.Contains("&#60;b&#62;", html);
        Assert.DoesNotContain('\u001b', terminal.ToString());
    }

    [Fact]
    public void The_file_needs_no_script_and_no_request()
    {
        var html = ReportHtml.Render(Report([0.2, 0.9]));

        Assert.Contains("src=\"data:image/png;base64,iVBORw0KGgo", html);
        Assert.DoesNotMatch("<script| style=|url\\(|@import|(src|href)=\"(?!data:|#)", html);
    }

    [Theory]
    [InlineData(0.2, 0.9)]
    [InlineData(double.NaN, 3)]
    [InlineData(double.NaN, double.NaN)]
    [InlineData(0, 0)]
    [InlineData(-1e300, 1e300)]
    [InlineData(1e9, 1e9 + 1e-7)]
    [InlineData(1e-300, 2e-300)]
    public void Every_kind_of_chart_stays_within_its_bounds(double first, double second)
    {
        double[] values = [first, second];

        var drawings = Svg()
            .Matches(ReportHtml.Render(Report(values)))
            .Select(svg => XElement.Parse(svg.Value))
            .ToList();

        Assert.Equal(
            values.Any(double.IsFinite) ? Enum.GetValues<ChartKind>().Length : 0,
            drawings.Count
        );
        Assert.All(
            drawings
                .SelectMany(svg => svg.Descendants().Attributes())
                .Where(attribute =>
                    attribute.Name.LocalName is "x" or "y" or "cx" or "cy" or "width"
                ),
            attribute => Assert.InRange((double)attribute, 0, 400)
        );
    }

    private static ModelReport Report(double[] values) =>
        new()
        {
            Model = new ModelVersionId("m", 1),
            Basis = Text,
            Notes = [Text],
            Findings =
            [
                new()
                {
                    Code = "c",
                    Severity = FindingSeverity.Warning,
                    Message = Text,
                    Figure = Text,
                    Advice = Text,
                    Section = Text,
                },
            ],
            Sections =
            [
                new()
                {
                    Name = Text,
                    Title = Text,
                    Error = Text,
                    Notes = [Text],
                    Metrics =
                    [
                        new()
                        {
                            Name = Text,
                            Title = Text,
                            Value = 1,
                        },
                    ],
                    Tables =
                    [
                        new()
                        {
                            Name = Text,
                            Title = Text,
                            Description = Text,
                            Columns = [Text, Text],
                            Rows =
                            [
                                [Text, 1],
                            ],
                        },
                    ],
                    Charts = [.. Enum.GetValues<ChartKind>().Select(kind => Chart(kind, values))],
                    Galleries =
                    [
                        new()
                        {
                            Name = Text,
                            Title = Text,
                            Images =
                            [
                                new()
                                {
                                    Caption = Text,
                                    Height = 1,
                                    Width = 2,
                                    Channels = 1,
                                    Pixels = new byte[] { 0, 255 },
                                },
                            ],
                        },
                    ],
                },
            ],
        };

    private static ReportChart Chart(ChartKind kind, double[] values) =>
        new()
        {
            Name = Text,
            Title = Text,
            Description = Text,
            Kind = kind,
            XLabel = Text,
            YLabel = Text,
            Categories = kind is ChartKind.Scatter ? [] : [Text, Text],
            Series =
            [
                new()
                {
                    Name = Text,
                    X = kind is ChartKind.Scatter ? values : [],
                    Y = values,
                },
                new() { Name = Text, Y = values },
            ],
        };

    [GeneratedRegex("<svg.*?</svg>")]
    private static partial Regex Svg();
}
