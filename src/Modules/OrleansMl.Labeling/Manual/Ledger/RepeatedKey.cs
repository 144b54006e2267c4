using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Labeling;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>The key columns of a label file that also has row IDs. The two disagree after only some columns of a spreadsheet were sorted.</summary>
/// <param name="key">The key's columns.</param>
/// <param name="places">Their places in a batch, which has their cells as they are written.</param>
internal sealed class RepeatedKey(DatasetColumn[] key, int[] places)
{
    private const int MaxQuoted = 80;
    private const int MaxLeadingZeros = 20;
    private const NumberStyles PlainNumber =
        NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;

    /// <summary>Returns false if a line's key matches no row, as after a spreadsheet has reformatted it beyond recognition.</summary>
    /// <exception cref="InvalidInputException">The key belongs to another row.</exception>
    public bool Check(TableBatch batch, int row, RowId id, LabelValidator validator)
    {
        var cells = Array.ConvertAll(places, place => batch.Columns[place].Texts![row]);
        // An export has no values for a row that left the dataset, and a queue shortens long texts.
        if (Array.TrueForAll(cells, string.IsNullOrEmpty) || RowId.Of(cells) == id)
            return true;

        string?[] values = [.. key.Zip(cells, Normalize)];
        var named = RowId.Of(values);
        if (named == id || HasLostZeros(values, id))
            return true;
        if (!validator.Exists(named))
            return Array.Exists(cells, cell => cell?.EndsWith('…') is true);

        var names = RowText.Shorten(string.Join(", ", key.Select(c => c.Name)), MaxQuoted);
        var written = RowText.Shorten(string.Join(", ", cells), MaxQuoted);
        throw new InvalidInputException(
            $"{LabelColumns.Row} is {LabelColumns.RowPrefix}{id}, but the key ({names}) is '{written}', which belongs to {LabelColumns.RowPrefix}{named}. This can happen if you sort only some columns of the file. Restore the original order. Alternatively, delete either {LabelColumns.Row} or the key columns, whichever no longer matches the labels."
        );
    }

    private static bool HasLostZeros(string?[] values, RowId id) =>
        values is [{ } only]
        && Enumerable
            .Range(1, MaxLeadingZeros)
            .Any(zeros => RowId.Of([new string('0', zeros) + only]) == id);

    // Spells a cell as RowId.TextOf spells its value.
    private static string? Normalize(DatasetColumn column, string? cell)
    {
        if (string.IsNullOrEmpty(cell))
            return null;

        var text = CsvText.RemoveGuard(cell).ToString();
        var digits = text.Trim().Replace(',', '.');
        var culture = CultureInfo.InvariantCulture;
        return column.Kind switch
        {
            // 7.0 is 7, but 7,000 may have a thousands separator.
            ColumnKind.Integer
                when decimal.TryParse(digits, PlainNumber, culture, out var integer)
                    && decimal.IsInteger(integer)
                    && integer.Scale < 3 => integer.ToString("0", culture),
            ColumnKind.Number when double.TryParse(digits, PlainNumber, culture, out var number) =>
                RowId.TextOf(column, new ColumnBatch { Numbers = [number] }, 0),
            ColumnKind.Date when DatasetDates.TryParse(text, out var date) => DatasetDates.Format(
                date
            ),
            ColumnKind.Boolean when IsWord(value: true) => "true",
            ColumnKind.Boolean when IsWord(value: false) => "false",
            _ => text,
        };

        bool IsWord(bool value) =>
            text.Equals(CategoryText.Of(column, value), StringComparison.OrdinalIgnoreCase);
    }
}
