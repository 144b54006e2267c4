using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Connectors.Sql;

/// <summary>Stores the values of a SQL column in a dataset column, and rounds only if the user asked for numbers.</summary>
internal sealed class ColumnConverter
{
    // Every decimal with this many significant digits survives a round trip through a double.
    private const int ExactDigits = 15;
    private const long MaxExactInteger = 1L << 53;

    private readonly SqlColumn _column;
    private readonly bool _isRequested;
    private readonly bool _isAppended;
    private readonly bool _isWidened;
    private readonly bool _keepsPadding;
    private bool _hasPadding;
    private long _missing;
    private long _truncated;

    public ColumnConverter(SqlColumn column, DatasetImportRequest request, bool isWidened)
    {
        _column = column;
        _isWidened = isWidened;
        var stored = request
            .AppendTo?.Schema.FirstOrDefault(each => each.Name == column.Name)
            ?.Kind;
        _isAppended = request.AppendTo is not null;
        _keepsPadding = column.IsPadded && HasPaddedValues(request.AppendTo, column.Name);
        _isRequested = request.ColumnKinds.TryGetValue(column.Name, out var requested);
        if (_isRequested && !CanBecome(requested))
            throw new InvalidInputException(
                $"Column '{column.Name}' cannot be read as {requested}, because its type in the database is {column.TypeName}. Convert it with CAST in the query."
            );

        if (request.PersonalData.Protects(column.Name))
            Kind = ColumnKind.Text;
        else if (_isRequested)
            Kind = requested;
        else if (
            stored is { } kind
            && CanBecome(kind)
            && (kind, NaturalKind) != (ColumnKind.Integer, ColumnKind.Number)
        )
            Kind = kind;
        else
            Kind = isWidened ? WiderKind : NaturalKind;
    }

    public ColumnKind Kind { get; }

    private ColumnKind NaturalKind =>
        _column.Type switch
        {
            SqlType.Integer or SqlType.BigInteger => ColumnKind.Integer,
            SqlType.Decimal or SqlType.Float => ColumnKind.Number,
            SqlType.Boolean => ColumnKind.Boolean,
            SqlType.Timestamp => ColumnKind.Date,
            _ => ColumnKind.Text,
        };

    private ColumnKind WiderKind =>
        _column.Type is SqlType.Boolean ? ColumnKind.Integer : ColumnKind.Text;

    /// <summary>Returns false if <see cref="Kind"/> cannot hold the value exactly.</summary>
    public bool TryStore(in SqlValue value, ColumnBatch batch, int row)
    {
        if (value.IsAltered)
            (value.HasValue ? ref _truncated : ref _missing)++;

        batch.Missing?[row] = !value.HasValue;
        switch (Kind)
        {
            case ColumnKind.Text:
                batch.Texts![row] = value.HasValue ? RemovePadding(Format(value)) : null;
                return true;
            case ColumnKind.Number:
                return TryGetNumber(value, out batch.Numbers![row]);
            case ColumnKind.Boolean:
                batch.Booleans![row] = value.Integer == 1;
                return value.Integer is 0 or 1;
            default:
                return value.TryGetInteger(out batch.Integers![row]);
        }
    }

    public void RequireWidenable(in SqlValue value)
    {
        if (!_isRequested && !_isAppended)
            return;

        var name = _column.Name;
        var rounding =
            _isRequested || Kind is not ColumnKind.Number
                ? ""
                : $" To round such values instead, pass --column {name}=number.";
        throw new InvalidInputException(
            $"Column '{name}' has the type {Kind}, which cannot hold the value {Format(value)} exactly. Import all rows again (sync --full) with --column {name}={WiderKind.ToString().ToLowerInvariant()}.{rounding}"
        );
    }

    public IEnumerable<string> Notes()
    {
        var subject = $"'{_column.Name}' ({_column.TypeName})";
        if (_column.Note is { } note && !_isAppended)
            yield return $"{subject} {note}";

        if (_isWidened)
            yield return _column.Type is SqlType.Boolean
                ? $"{subject} was read as integers, because it has other values than 0 and 1"
                : $"warning: {subject} was read as text to keep all its digits; to round it to 64-bit floating point, pass --column {_column.Name}=number";

        if (_hasPadding)
            yield return _keepsPadding
                ? $"warning: {subject} keeps its trailing spaces, like the dataset's earlier rows; a full sync (--full) removes them"
                : $"{subject} was read without its trailing spaces";

        if (_missing > 0)
            yield return $"warning: {subject}: {Plurals.Count(_missing, "value was", "values were")} {(_column.Type is SqlType.Timestamp ? "not a date in the years 1 to 9999" : "NaN or infinite")} and became missing";

        if (_truncated > 0)
            yield return $"warning: {subject}: {Plurals.Count(_truncated, "value was", "values were")} truncated to microseconds";
    }

    private static string SignificantDigits(string number) =>
        number.Split('E')[0].Replace(".", "", StringComparison.Ordinal).Trim('-', '0');

    // A dataset that has padded values keeps getting them, because a category must keep one spelling.
    private static bool HasPaddedValues(DatasetManifest? parent, string name) =>
        (parent?.Statistics ?? [])
            .SelectMany(split => split.Columns)
            .Any(column =>
                column.Column == name && column.Values.Any(value => value.Value.EndsWith(' '))
            );

    // The value is read with its padding, because stored sync positions hold hashes of that.
    private string RemovePadding(string text)
    {
        if (!_column.IsPadded || !text.EndsWith(' '))
            return text;

        _hasPadding = true;
        return _keepsPadding ? text : text.TrimEnd(' ');
    }

    private bool CanBecome(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Text => true,
            ColumnKind.Number => _column.Type is not (SqlType.Text or SqlType.Timestamp),
            ColumnKind.Integer => _column.Type
                is not (SqlType.Text or SqlType.Timestamp or SqlType.Float),
            ColumnKind.Boolean => _column.Type is SqlType.Boolean or SqlType.Integer,
            ColumnKind.Date => _column.Type is SqlType.Timestamp,
            _ => false,
        };

    private bool TryGetNumber(in SqlValue value, out double number)
    {
        if (!value.HasValue || _column.Type is SqlType.Float)
        {
            number = value.HasValue ? value.Float : double.NaN;
            return true;
        }

        if (value.Text is not { } digits)
        {
            number = value.Integer;
            return _isRequested || value.Integer is >= -MaxExactInteger and <= MaxExactInteger;
        }

        number = double.Parse(digits, CultureInfo.InvariantCulture);
        return double.IsFinite(number)
            && (
                _isRequested
                || digits.Length <= ExactDigits
                || SignificantDigits(digits)
                    == SignificantDigits(number.ToString("R", CultureInfo.InvariantCulture))
            );
    }

    private string Format(in SqlValue value) =>
        value.Text
        ?? _column.Type switch
        {
            SqlType.Float => value.Float.ToString("R", CultureInfo.InvariantCulture),
            SqlType.Timestamp => DatasetDates.Format(value.Integer),
            SqlType.Boolean when !_column.AllowsIntegers => value.Integer == 1 ? "true" : "false",
            _ => value.Integer.ToString(CultureInfo.InvariantCulture),
        };
}
