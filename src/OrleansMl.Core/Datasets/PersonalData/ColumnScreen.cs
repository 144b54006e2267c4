using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Collects evidence that one column holds personal data. Not thread-safe.</summary>
/// <param name="checksAllRows">False checks the first rows, a sample of the others, and every value that contains an at sign.</param>
public sealed class ColumnScreen(DatasetColumn column, bool checksAllRows)
{
    private const int FirstRows = 1_000;

    /// <summary>A prime, so that the sample does not follow a period in the rows.</summary>
    private const int SampleInterval = 61;

    /// <summary>After this many values with a match, further rows would not change the verdict.</summary>
    private const int EnoughMatches = 1_000;

    /// <summary>Common given names cover about this much of a population whose names the list knows poorly.</summary>
    private const double MinNameFraction = 0.15;
    private const int MinDistinctNames = 3;
    private const double SmallestNumber = 100_000;
    private const double SmallestCardNumber = 1e13;
    private const double LargestNumber = 9e18;

    private static readonly int Kinds = Enum.GetValues<PersonalDataKind>().Length;

    private readonly PersonalDataKind? _header = PersonalHeaders.KindOf(column.Name);
    private readonly List<PersonalMatch> _matches = [];
    private readonly HashSet<string> _names = [];
    private readonly long[] _valid = new long[Kinds];
    private readonly long[] _invalid = new long[Kinds];
    private long _rows;
    private long _values;
    private long _fitHeader;
    private long _likelyNames;
    private long _matched;
    private long _matchedWhole;

    /// <summary>Checks the next rows.</summary>
    public void Add(ColumnBatch values, int rows)
    {
        ArgumentNullException.ThrowIfNull(values);
        var first = _rows;
        _rows += rows;
        if (
            column.Kind
            is ColumnKind.Boolean
                or ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
        )
            return;

        var step =
            checksAllRows || first < FirstRows || values.Texts is not null ? 1 : SampleInterval;
        for (var row = 0; row < rows && _matched < EnoughMatches; row += step)
        {
            if (values.Texts is not { } texts)
                AddNumber(values, row);
            else if (texts[row] is { } text && (IsSampled(first + row) || text.Contains('@')))
                AddText(text);
        }
    }

    /// <summary>Returns what the column looks like, or null if it does not look like personal data.</summary>
    public PersonalColumn? Conclude()
    {
        var kinds = Enum.GetValues<PersonalDataKind>().Where(IsMatched).ToList();
        var isWhole = _matchedWhole * 2 >= _matched;

        if (_header is { } kind && _fitHeader * 2 > _values && (kinds.Count == 0 || !isWhole))
            return new PersonalColumn { Column = column.Name, Kinds = [kind] };
        if (_names.Count >= MinDistinctNames && _likelyNames >= MinNameFraction * _values)
            return new PersonalColumn
            {
                Column = column.Name,
                Kinds = [PersonalDataKind.Name, .. kinds],
            };

        return kinds.Count == 0
            ? null
            : new PersonalColumn
            {
                Column = column.Name,
                Kinds = kinds,
                InText = !isWhole,
            };
    }

    private bool IsSampled(long row) =>
        checksAllRows || row < FirstRows || row % SampleInterval == 0;

    // Some order numbers pass a checksum by accident, but most of them fail it.
    private bool IsMatched(PersonalDataKind kind) =>
        _valid[(int)kind] > _invalid[(int)kind]
        && (column.Kind is ColumnKind.Text || _valid[(int)kind] * 2 > _values)
        && !(kind is PersonalDataKind.IpAddress && PersonalHeaders.IsVersion(column.Name));

    private void AddNumber(ColumnBatch values, int row)
    {
        var number = values.Numbers?[row] ?? values.Integers![row];
        if (double.IsNaN(number) || values.Missing?[row] == true)
            return;

        if (column.Kind is ColumnKind.Date)
        {
            _values++;
            _fitHeader += _header is PersonalDataKind.BirthDate ? 1 : 0;
            return;
        }

        var smallest = _header is null ? SmallestCardNumber : SmallestNumber;
        if (number < smallest || number > LargestNumber || !double.IsInteger(number))
            _values++;
        else
            AddText((values.Integers?[row] ?? (long)number).ToString(CultureInfo.InvariantCulture));
    }

    private void AddText(string text)
    {
        _values++;
        if (_header is { } kind && PersonalHeaders.Fits(kind, text))
            _fitHeader++;
        if (PersonNames.IsLikely(text))
        {
            _likelyNames++;
            if (_names.Count < MinDistinctNames)
                _names.Add(text);
        }

        PersonalText.Find(text, _matches);
        var covered = 0;
        foreach (var match in _matches)
        {
            (match.IsValid ? _valid : _invalid)[(int)match.Kind]++;
            covered += match.IsValid ? match.Length : 0;
        }
        _matched += covered > 0 ? 1 : 0;
        _matchedWhole += covered > 0 && covered >= text.AsSpan().Trim().Length ? 1 : 0;
    }
}
