using System.IO.Compression;
using System.Text;
using DocumentFormat.OpenXml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class WorkbookRejectionTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task A_workbook_that_unpacks_to_more_than_the_limit_is_rejected()
    {
        _import.Options.MaxWorkbookBytes = 1_000_000;
        var packed = Write(new string(' ', 900_000), new string(' ', 900_000));
        Assert.True(new FileInfo(packed.Path).Length < 20_000);
        Assert.Contains(
            "at most 1000000 bytes uncompressed (Data:MaxWorkbookBytes)",
            await _import.RefusalAsync(packed)
        );
    }

    [Fact]
    public async Task A_string_longer_than_the_record_limit_is_rejected_before_it_is_buffered()
    {
        _import.Options.MaxRecordLength = 100_000;
        Assert.Contains(
            "strings of at most 100000 bytes",
            await _import.RefusalAsync(Write("a", new string('x', 1_000_000)))
        );
    }

    [Fact]
    public async Task A_formula_that_was_never_computed_is_rejected_with_its_cell()
    {
        var file = Write("a", "b");
        using (var document = SpreadsheetDocument.Open(file.Path, isEditable: true))
        {
            var sheet = document.WorkbookPart!.WorksheetParts.Single().Worksheet!;
            sheet
                .Descendants<Row>()
                .Last()
                .Append(new Cell { CellReference = "B2", CellFormula = new CellFormula("1+1") });
            sheet.Save();
        }
        Assert.StartsWith(
            "t.xlsx, sheet 'Parts', cell B2: expected a value, got a formula that was never computed",
            await _import.RefusalAsync(file)
        );
    }

    [Theory]
    [InlineData(false, "0", false)]
    [InlineData(true, "7", true)]
    public async Task A_result_of_zero_is_kept_unless_its_whole_column_awaits_calculation(
        bool awaitsCalculation,
        string otherResult,
        bool hasNote
    )
    {
        var file = Write("name", "a", "b");
        using (var document = SpreadsheetDocument.Open(file.Path, isEditable: true))
        {
            var book = document.WorkbookPart!;
            book.Workbook!.CalculationProperties = new()
            {
                FullCalculationOnLoad = awaitsCalculation,
            };
            var rows = book.WorksheetParts.Single().Worksheet!.Descendants<Row>().ToList();
            rows[0].Append(new Cell { DataType = CellValues.String, CellValue = new("total") });
            rows[1].Append(new Cell { CellFormula = new("1-1"), CellValue = new("0") });
            rows[2]
                .Append(new Cell { CellFormula = new(otherResult), CellValue = new(otherResult) });
        }

        var result = await _import.RunAsync(file);

        Assert.Equal(["0", otherResult], _import.Rows(result).Select(row => $"{row[1]}"));
        Assert.Equal(hasNote, result.Reading.Any(line => line.Contains("recalculation")));
    }

    [Fact]
    public async Task A_workbook_with_only_hidden_data_names_its_sheets()
    {
        var file = Write("a", "b");
        using (var document = SpreadsheetDocument.Open(file.Path, isEditable: true))
            document.WorkbookPart!.Workbook!.Descendants<Sheet>().Single().State =
                SheetStateValues.Hidden;

        Assert.Contains("Available sheets: 'Parts' (hidden)", await _import.RefusalAsync(file));
    }

    [Theory]
    [InlineData("EncryptedPackage", "got a password-protected Office document; open it")]
    [InlineData("Workbook", "got a legacy Excel workbook (.xls); open it")]
    public async Task Documents_in_the_legacy_Office_format_are_identified(
        string stream,
        string message
    )
    {
        var content = new byte[2048];
        new byte[] { 0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1 }.CopyTo(content, 0);
        // Sectors of 2^9 bytes; the directory begins in sector 1, behind the header and sector 0.
        (content[30], content[48]) = (9, 1);
        Encoding.Unicode.GetBytes("Root Entry").CopyTo(content, 1024);
        Encoding.Unicode.GetBytes(stream).CopyTo(content, 1024 + 128);
        Assert.Contains(message, await _import.RefusalAsync(_import.File("t.xlsx", content)));
    }

    [Theory]
    [InlineData("xl/workbook.bin", "got a binary Excel workbook (.xlsb)")]
    [InlineData("word/document.xml", "got a ZIP archive; unpack it first")]
    [InlineData("Index/Document.iwa", "got an Apple Numbers, Pages or Keynote document")]
    public async Task Archives_are_identified_by_their_contents(string entry, string message)
    {
        using var content = new MemoryStream();
        await using (var archive = new ZipArchive(content, ZipArchiveMode.Create, leaveOpen: true))
            archive.CreateEntry(entry);
        Assert.Contains(
            message,
            await _import.RefusalAsync(_import.File("t.xlsx", content.ToArray()))
        );
    }

    private DatasetSourceFile Write(params string[] cells)
    {
        var path = _import.PathOf("t.xlsx");
        using (var document = SpreadsheetDocument.Create(path, SpreadsheetDocumentType.Workbook))
        {
            var book = document.AddWorkbookPart();
            var part = book.AddNewPart<WorksheetPart>();
            part.Worksheet = new Worksheet(
                new SheetData(
                    cells.Select(
                        (text, i) =>
                            new Row(
                                new Cell
                                {
                                    DataType = CellValues.InlineString,
                                    CellReference = $"A{i + 1}",
                                    InlineString = new InlineString(new Text(text)),
                                }
                            )
                            {
                                RowIndex = (uint)i + 1,
                            }
                    )
                )
            );
            book.Workbook = new Workbook(
                new Sheets(
                    new Sheet
                    {
                        Name = "Parts",
                        SheetId = 1,
                        Id = book.GetIdOfPart(part),
                    }
                )
            );
        }
        return new DatasetSourceFile("t.xlsx", path);
    }
}
