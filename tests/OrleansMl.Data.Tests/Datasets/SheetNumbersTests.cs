using DocumentFormat.OpenXml.Spreadsheet;
using OrleansMl.Data.Datasets.Workbooks;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class SheetNumbersTests
{
    [Theory]
    [InlineData("General", 45296.5, "45296.5")]
    [InlineData("#,##0.00 \"days\"", 45296.5, "45296.5")]
    [InlineData("[Magenta]0.00E+00", 45296.5, "45296.5")]
    [InlineData("_-* #,##0.00\\ [$€-407]_-", 4.4000000000000004, "4.4")]
    [InlineData("0.00e+00", 45296.5, "45296.5")]
    [InlineData("##0.0e-0", 45296.5, "45296.5")]
    [InlineData("0.0 m", 45296.5, "45296.5")]
    [InlineData("dd/mm/yyyy;@", 45296, "2024-01-05")]
    [InlineData("[$-407]mmm yy", 45296, "2024-01-05")]
    [InlineData("m/d/yy h:mm", 45296.395833333336, "2024-01-05 09:30:00")]
    [InlineData("h:mm AM/PM", 0.395833333333333, "09:30:00")]
    [InlineData("mm:ss.0", 0.0005787037037037, "00:00:50")]
    [InlineData("[h]:mm", 1.5, "36:00:00")]
    [InlineData("yyyy-mm-dd", 1, "1900-01-01")]
    [InlineData("yyyy-mm-dd", 61, "1900-03-01")]
    public void A_number_is_read_as_its_format_shows_it(string format, double value, string text) =>
        Assert.Equal(text, Of(format, from1904: false, value));

    [Fact]
    public void Days_count_from_1904_where_the_workbook_says_so() =>
        Assert.Equal("2024-01-05", Of("yyyy-mm-dd", from1904: true, 43834));

    private static string? Of(string format, bool from1904, double value)
    {
        var styles = new Stylesheet
        {
            NumberingFormats = new NumberingFormats(
                new NumberingFormat { NumberFormatId = 164, FormatCode = format }
            ),
            CellFormats = new CellFormats(new CellFormat { NumberFormatId = 164 }),
        };
        return new SheetNumbers(new SheetFormats(styles), from1904).Of(value, style: 0).Text;
    }
}
