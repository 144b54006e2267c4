using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.SvmLight;

/// <summary>An SVMlight, LibSVM or LETOR file as a table: the label, the query, one column per feature index, and the comment.</summary>
internal sealed partial class SvmLightTable : IForeignTable
{
    /// <summary>The number of bytes from which a file is recognized.</summary>
    public const int DetectionBytes = 4_096;

    private readonly Func<SvmLightLines> _open;
    private readonly int _first = 1;
    private readonly int _last;
    private readonly bool _hasQueries;
    private readonly bool _hasComments;

    /// <summary>Scans the file for its columns.</summary>
    public SvmLightTable(DatasetSourceFile file, TableOptions options, DataOptions limits)
    {
        var form = FileEncoding.Of(file, options.Encoding);
        _open = () =>
            new SvmLightLines(new DecodedText(file, form), file.Name, limits.MaxRecordLength);
        using var lines = _open();
        while (lines.Read())
        {
            _hasQueries |= lines.Query.Length > 0;
            _hasComments |= lines.Comment.Length > 0;
            foreach (var index in lines.Features.Keys)
            {
                _first = Math.Min(_first, index);
                _last = Math.Max(_last, index);
            }
        }

        Names =
        [
            "label",
            .. _hasQueries ? ["qid"] : Array.Empty<string>(),
            .. Enumerable.Range(_first, _last - _first + 1).Select(index => Invariant($"f{index}")),
            .. _hasComments ? ["comment"] : Array.Empty<string>(),
        ];
    }

    public IReadOnlyList<string> Names { get; }

    public IEnumerable<string> Notes =>
        [
            Invariant(
                $"read as SVMlight: the features are the columns f{_first} to f{_last}, and an omitted feature is 0"
            ),
        ];

    /// <summary>Recognizes a file whose first line has a label, and then a query or a feature.</summary>
    public static bool IsSvmLight(ReadOnlySpan<byte> first) =>
        FirstLine().IsMatch(Encoding.UTF8.GetString(first));

    public RecordText Read() => new Text(this, _open());

    // A value of two digits alone is no evidence, because it may be a time of day, as in '7 08:30 17:00'.
    [GeneratedRegex(
        @"\A\uFEFF?(\s*#.*\n)*\s*[-+.\deE]+[ \t]+(qid:\S|(\d+:\d\d[ \t]+)*\d+:(-?\d\s|-?\d*\.\d|\d{3}|-\d))",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex FirstLine();

    private sealed class Text(SvmLightTable table, SvmLightLines lines) : RecordText
    {
        private long _line;

        protected override bool Write(StringBuilder record)
        {
            if (!lines.Read())
                return false;

            for (_line++; _line < lines.Line; _line++)
                record.Append('\n');

            AppendNumber(record, lines.Label);
            if (table._hasQueries)
                AppendText(record.Append(Separator), lines.Query, inQuotes: false);
            for (var index = table._first; index <= table._last; index++)
                AppendNumber(
                    record.Append(Separator),
                    lines.Features.GetValueOrDefault(index, "0")
                );
            if (table._hasComments)
                AppendText(record.Append(Separator), lines.Comment, inQuotes: true);

            record.Append('\n');
            return true;
        }

        protected override void Dispose(bool disposing)
        {
            lines.Dispose();
            base.Dispose(disposing);
        }
    }
}
