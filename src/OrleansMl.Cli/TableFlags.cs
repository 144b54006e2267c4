using System.CommandLine;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cli;

/// <summary>Parsing options shared by commands that read table files. If none is given, the reader decides.</summary>
internal static class TableFlags
{
    /// <summary>Like <see cref="AddTo"/>, with the options that only an import has.</summary>
    public static Func<CliSession, TableOptions?> AddToImport(Command command)
    {
        var read = AddTo(command);
        var unpivot = command.Option<string[]>(
            "--unpivot COLUMNS",
            "For a table with one column per series: the columns to turn into rows, such as Oslo,Rome or the range Oslo..Rome. The columns 'series' and 'value' replace them, also in appends."
        );
        return session =>
            session.Get(unpivot) is [_, ..] columns
                ? (read(session) ?? new()) with
                {
                    Unpivot = columns,
                }
                : read(session);
    }

    /// <summary>Adds the options to a command and returns a function that reads their values.</summary>
    public static Func<CliSession, TableOptions?> AddTo(Command command)
    {
        var encoding = TextFiles.AddEncodingOption(command);
        var separator = command.Option<string?>(
            "--separator MARK",
            "Field delimiter: one character, or comma, semicolon, tab, pipe, space, none. Default: detected."
        );
        var decimalMark = command.Option<string?>(
            "--decimal-mark MARK",
            "Decimal separator: a period (.) or a comma (,). Default: detected."
        );
        var dateOrder = command.Option<string?>(
            "--date-order dmy|mdy",
            "How to read dates such as 03/04/2025: dmy (day first) or mdy (month first). Default: detected."
        );
        var lastYear = command.Option<int?>(
            "--last-year YEAR",
            "The latest year that a two-digit year can mean: with 2029, 15/01/45 is in 1945. Default: detected."
        );
        var header = command.Option<bool?>(
            "--header true|false",
            "Whether the file has a header row. Default: detected."
        );
        var names = command.Option<string?>(
            "--names A,B,…",
            "Column names for a file without a header row. To rename the columns of a file that has a header row, also pass --header true."
        );
        var skipLines = command.Option<int?>(
            "--skip-lines N",
            "Number of leading lines to skip. Default: detected."
        );
        var missing = command.Option<string[]>(
            "--missing WORD",
            "An additional string to treat as a missing value. You can repeat this option."
        );
        var keepWords = command.Option<bool?>(
            "--keep-words",
            "In text columns, read strings such as 'NA' as ordinary text, not as missing values."
        );
        var sheet = command.Option<string?>(
            "--sheet NAME",
            "The workbook sheet to read. Default: the first sheet that contains a table."
        );
        return session =>
        {
            var options = new TableOptions
            {
                Encoding = session.Get(encoding),
                Separator = session.Get(separator),
                DecimalMark = session.Get(decimalMark),
                DateOrder = session.Get(dateOrder),
                LastYear = session.Get(lastYear),
                Header = session.Get(header),
                Names = session.Get(names)?.Split(',', StringSplitOptions.TrimEntries),
                SkipLines = session.Get(skipLines),
                Missing = session.Get(missing) is { Length: > 0 } words ? words : null,
                KeepWords = session.Get(keepWords),
                Sheet = session.Get(sheet),
            };
            return options == new TableOptions() ? null : options;
        };
    }
}
