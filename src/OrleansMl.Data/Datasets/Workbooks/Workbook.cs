using System.IO.Compression;
using System.Xml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>One sheet of an Excel workbook (.xlsx): found by its name, or the first visible one with a table; read as often as asked.</summary>
internal sealed class Workbook : IForeignTable
{
    // The size limit for workbook metadata: sheet names and cell formats.
    private const long MaxMetadataBytes = 64L << 20;

    private static readonly XmlReaderSettings Settings = new()
    {
        CloseInput = true,
        DtdProcessing = DtdProcessing.Prohibit,
        IgnoreComments = true,
        IgnoreProcessingInstructions = true,
        CheckCharacters = false,
    };

    private readonly DatasetSourceFile _file;
    private readonly DataOptions _options;
    private readonly List<string> _texts;
    private readonly SheetNumbers _numbers;
    private readonly string _part;
    private readonly string _sheet;
    private readonly int _width;
    private readonly List<MergedRows> _merged;

    /// <summary>Opens a workbook and scans its sheets up to the requested one.</summary>
    /// <param name="sheet">The sheet's name; null: the first visible one with a table.</param>
    /// <exception cref="InvalidInputException">The workbook is corrupt or too large, or has no such sheet.</exception>
    public Workbook(DatasetSourceFile file, string? sheet, DataOptions options)
    {
        _file = file;
        _options = options;
        _part = "";
        _sheet = "";
        try
        {
            CheckSize();
            using var document = Open();
            var book = document.WorkbookPart
                ?? throw new InvalidInputException(
                    $"{_file.Name}: expected an Excel workbook, got an Office document that contains no workbook."
                );
            _texts = ReadTexts(book);
            _numbers = new SheetNumbers(
                new SheetFormats(book.WorkbookStylesPart?.Stylesheet),
                book.Workbook?.WorkbookProperties?.Date1904?.Value == true
            );
            var sheets = Sheets(book);
            var found = Find(book, sheets, sheet);
            _part = found.Part;
            _sheet = found.Name;
            _width = found.Width;
            _merged = [.. found.Merged.OrderBy(m => m.First)];
            Notes = [.. NotesOf(book, sheets, found)];
        }
        catch (Exception e) when (IsFromFile(e))
        {
            throw new InvalidInputException(
                $"{_file.Name}: the Excel workbook is incomplete or corrupt ({e.Message}). Open it in a spreadsheet program and save it again.",
                e
            );
        }
    }

    public IReadOnlyList<string>? Names => null;

    /// <summary>Which sheet is read if there are several, and whether formula results may be out of date.</summary>
    public IEnumerable<string> Notes { get; } = [];

    public RecordText Read()
    {
        var document = Open();
        var part = (WorksheetPart)document.WorkbookPart!.GetPartById(_part);
        return new SheetText(Rows(part, _sheet, _merged), _width, document);
    }

    /// <summary>Checks whether an exception from the SDK, archive reader or XML reader was caused by the file.</summary>
    public static bool IsFromFile(Exception e) =>
        e
            is OpenXmlPackageException
                or InvalidDataException
                or XmlException
                or FileFormatException
                or FormatException
                or KeyNotFoundException
                or ArgumentException
                or InvalidOperationException
                or NotSupportedException;

    private SpreadsheetDocument Open() =>
        SpreadsheetDocument.Open(
            _file.Path,
            isEditable: false,
            new OpenSettings { MaxCharactersInPart = MaxMetadataBytes }
        );

    // The archive reader never returns more than an entry's declared size.
    private void CheckSize()
    {
        using var archive = ZipFile.OpenRead(_file.Path);
        var bytes = archive.Entries.Sum(e => (decimal)e.Length);
        if (bytes > _options.MaxWorkbookBytes)
            throw new InvalidInputException(
                Invariant(
                    $"{_file.Name}: expected a workbook of at most {_options.MaxWorkbookBytes} bytes uncompressed (Data:{nameof(DataOptions.MaxWorkbookBytes)}), got {bytes}; save the sheet as CSV."
                )
            );
    }

    private static List<Entry> Sheets(WorkbookPart book) =>
        [
            .. (book.Workbook?.Sheets?.Elements<Sheet>() ?? [])
                .Where(s => s.Name?.Value is not null && s.Id?.Value is not null)
                .Where(s =>
                    book.TryGetPartById(s.Id!.Value!, out var part) && part is WorksheetPart
                )
                .Select(s => new Entry(
                    s.Name!.Value!,
                    s.Id!.Value!,
                    s.State?.InnerText is "hidden" or "veryHidden"
                )),
        ];

    private static string Describe(List<Entry> sheets) =>
        string.Join(", ", sheets.Select(s => s.IsHidden ? $"'{s.Name}' (hidden)" : $"'{s.Name}'"));

    private static bool NeedsCalculation(WorkbookPart book) =>
        book.Workbook?.CalculationProperties?.FullCalculationOnLoad?.Value == true;

    private static IEnumerable<string> NotesOf(WorkbookPart book, List<Entry> sheets, Found found)
    {
        if (sheets.Count > 1)
            yield return $"read sheet '{found.Name}' of {Describe(sheets)} (set sheet=… to read another)";
        if (found.HasFormulas && NeedsCalculation(book))
            yield return "the workbook is marked for recalculation, so its stored formula results may be placeholders or out of date";
    }

    private Found Find(WorkbookPart book, List<Entry> sheets, string? requested)
    {
        if (requested is not null)
        {
            var named = sheets.Find(s =>
                s.Name.Equals(requested.Trim(), StringComparison.OrdinalIgnoreCase)
            );
            return named is not null
                ? Look(book, named)
                : throw new InvalidInputException(
                    $"{_file.Name}: sheet '{requested}' was not found. Available sheets: {Describe(sheets)}."
                );
        }
        Found? first = null;
        foreach (var sheet in sheets.Where(sheet => !sheet.IsHidden))
        {
            var found = Look(book, sheet);
            if (found.IsTable)
                return found;
            if (found.Width > 0)
                first ??= found;
        }
        return first
            ?? throw new InvalidInputException(
                sheets.Exists(sheet => sheet.IsHidden)
                    ? $"{_file.Name}: expected a table, but the workbook's visible sheets are empty. Choose a hidden sheet with the option sheet=NAME. Available sheets: {Describe(sheets)}."
                    : $"{_file.Name}: expected a table, got a workbook whose sheets are empty."
            );
    }

    private Found Look(WorkbookPart book, Entry sheet)
    {
        using var rows = Rows((WorksheetPart)book.GetPartById(sheet.Part), sheet.Name, []);
        var width = 0;
        var full = 0;
        while (rows.Read())
        {
            width = Math.Max(width, rows.Cells.Count);
            if (rows.Cells.Count(c => c.Text is not null) > 1)
                full++;
        }

        if (NeedsCalculation(book) && rows.Formulas.Placeholder is var (column, row))
            throw rows.NeverComputed(column, row);
        return new Found(
            sheet.Name,
            sheet.Part,
            width,
            full > 1,
            rows.Merged,
            rows.Formulas.HasFormulas
        );
    }

    private SheetReader Rows(WorksheetPart part, string sheet, IReadOnlyList<MergedRows> merged) =>
        new(Markup(part), $"{_file.Name}, sheet '{sheet}'", _texts, _numbers, merged);

    private List<string> ReadTexts(WorkbookPart book)
    {
        if (book.SharedStringTablePart is not { } part)
            return [];
        using var markup = Markup(part);
        return WorkbookSharedStrings.Read(markup, _file.Name, _options.MaxWorkbookTexts);
    }

    private XmlReader Markup(OpenXmlPart part) =>
        XmlReader.Create(
            new MarkupStream(part.GetStream(), _file.Name, _options.MaxRecordLength),
            Settings
        );

    private sealed record Entry(string Name, string Part, bool IsHidden);

    private sealed record Found(
        string Name,
        string Part,
        int Width,
        bool IsTable,
        List<MergedRows> Merged,
        bool HasFormulas
    );
}
