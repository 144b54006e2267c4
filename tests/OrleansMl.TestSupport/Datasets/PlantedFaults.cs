using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansMl.TestSupport.Datasets;

/// <summary>Injects realistic faults into a table: a corrupted column or duplicated rows.</summary>
public sealed partial class PlantedFaults
{
    /// <summary>The name of the duplicate-rows fault.</summary>
    public const string Twice = "a tenth of the rows twice";

    private const int ManyValues = 8;
    private readonly string[][] _cells;
    private readonly int _width;

    /// <param name="csv">CSV lines, starting with the header.</param>
    public PlantedFaults(IEnumerable<string> csv)
    {
        string[] lines = [.. csv.Where(line => line.Length > 0)];
        _width = Cells(lines[0]).Length;
        _cells = [.. lines.Select(line => Cells(line)[.._width])];
    }

    public static IReadOnlyList<string> Names { get; } =
    [
        "another unit",
        "another unit in some rows",
        "moved down by a row",
        "given to other rows",
        "swapped with its neighbour",
        "a category renamed",
        "missing in every eighth row",
        "stuck at one value",
        "zeros in place of missing",
        Twice,
    ];

    /// <summary>Returns the corrupted table and the affected columns; null if no column is suitable.</summary>
    /// <param name="seed">Decides in which column.</param>
    public (string Csv, IReadOnlyList<string> Columns)? Plant(string name, int seed)
    {
        var random = new Random(seed);
        var rows = _cells.Select(row => row.ToArray()).ToList();
        var column = Pick(name, random);
        if (column < 0)
            return null;
        var count = rows.Count - 1;
        List<int> spoiled = [column];
        switch (name)
        {
            case "another unit":
                Change(1, 1, cell => Times(cell, 2.54));
                break;
            case "another unit in some rows":
                Change(1, 8, cell => Times(cell, 1_000));
                break;
            case "moved down by a row":
                for (var i = count; i > 1; i--)
                    rows[i][column] = rows[i - 1][column];
                break;
            case "given to other rows":
                string[] values = [.. rows.Skip(1).Select(row => row[column])];
                random.Shuffle(values);
                for (var i = 0; i < count; i++)
                    rows[i + 1][column] = values[i];
                break;
            case "swapped with its neighbour":
                var other = (column + 1) % _width;
                spoiled.Add(other);
                for (var i = 1; i <= count; i++)
                    (rows[i][column], rows[i][other]) = (rows[i][other], rows[i][column]);
                break;
            case "a category renamed":
                var most = rows.Skip(1)
                    .GroupBy(row => row[column])
                    .MaxBy(group => group.Count())!
                    .Key;
                Change(1, 1, cell => cell == most ? $"\"new {most.Trim('"')}\"" : cell);
                break;
            case "missing in every eighth row":
                Change(1, 8, _ => "");
                break;
            case "stuck at one value":
                Change(1, 1, _ => rows[1][column]);
                break;
            case "zeros in place of missing":
                Change(1, 6, _ => "0");
                break;
            default:
                rows.AddRange(rows.Skip(1).Take(count / 10).ToList());
                break;
        }
        return (
            string.Join('\n', rows.Select(row => string.Join(',', row))),
            [.. spoiled.Select(place => _cells[0][place].Trim('"'))]
        );

        void Change(int from, int step, Func<string, string> change)
        {
            for (var i = from; i <= count; i += step)
                rows[i][column] = change(rows[i][column]);
        }
    }

    private int Pick(string name, Random random)
    {
        int[] fitting =
        [
            .. Enumerable
                .Range(0, _width)
                .Where(column =>
                    name switch
                    {
                        "another unit"
                        or "another unit in some rows"
                        or "stuck at one value"
                        or "zeros in place of missing" => IsNumber(column),
                        "a category renamed" => !IsNumber(column)
                            && ValuesOf(column).Any(cell => cell.Any(char.IsLetter)),
                        _ => true,
                    }
                ),
        ];
        return fitting.Length == 0 ? -1 : fitting[random.Next(fitting.Length)];
    }

    private bool IsNumber(int column) =>
        ValuesOf(column).All(cell => double.TryParse(cell, CultureInfo.InvariantCulture, out _))
        && ValuesOf(column).Distinct().Count() > ManyValues;

    private IEnumerable<string> ValuesOf(int column) =>
        _cells.Skip(1).Select(row => row[column]).Where(cell => cell.Length > 0);

    private static string Times(string cell, double factor) =>
        cell.Length == 0
            ? cell
            : (double.Parse(cell, CultureInfo.InvariantCulture) * factor).ToString(
                CultureInfo.InvariantCulture
            );

    // Each cell begins the line or follows a comma.
    private static string[] Cells(string line) =>
        [.. Cell().Matches(line).Select(match => match.Value)];

    [GeneratedRegex("(?<=^|,)(\"[^\"]*\"|[^,\"]*)(?=,|$)")]
    private static partial Regex Cell();
}
