using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Federated.Tests.Continuation;

/// <summary>A table's people, and the declarations of its columns.</summary>
internal sealed class PeopleTable
{
    private const int MaxRows = 40;

    public PeopleTable(string name, IEnumerable<IEnumerable<Dictionary<string, object>>> people)
    {
        Name = name;
        People = [.. people.Select((rows, i) => new Person(i + 1, [.. rows]))];
        Inputs = [.. People[0].Rows[0].Keys.Where(column => column != Person.Target)];
    }

    public string Name { get; }

    public IReadOnlyList<Person> People { get; }

    public IReadOnlyList<string> Inputs { get; }

    /// <summary>Reads a file of the Rdatasets collection. Each person keeps up to 40 rows, in random order.</summary>
    public static PeopleTable Read(
        string path,
        string person,
        string target,
        string numbers,
        string categories
    )
    {
        var lines = File.ReadAllLines(path).Select(line => line.Split(',')).ToList();
        var header = lines[0].ToList();
        var isNumber = double.TryParse(Cell(lines[1], target), CultureInfo.InvariantCulture, out _);
        var random = new Random(1);
        return new(
            Path.GetFileNameWithoutExtension(path),
            lines
                .Skip(1)
                .GroupBy(line => Cell(line, person))
                .Select(own => own.OrderBy(_ => random.Next()).Take(MaxRows).Select(ToRow).ToList())
                .Where(rows => rows.Count > 1)
        );

        string Cell(string[] line, string column) => line[header.IndexOf(column)];

        object Value(string[] line, string column, bool isNumeric) =>
            isNumeric
                ? double.Parse(Cell(line, column), CultureInfo.InvariantCulture)
                : $"c{Cell(line, column).ToLowerInvariant()}";

        Dictionary<string, object> ToRow(string[] line) =>
            Words(numbers)
                .Select(column => (column.Replace('.', '_'), Value(line, column, true)))
                .Concat(
                    Words(categories)
                        .Select(column => (column.Replace('.', '_'), Value(line, column, false)))
                )
                .Append((Person.Target, Value(line, target, isNumber)))
                .ToDictionary();

        static string[] Words(string text) =>
            text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Returns the keys under <c>model</c> that list the features.</summary>
    public string Declare(IEnumerable<string> inputs) =>
        $"input_features: [{string.Join(", ", inputs.Select(input => Declare(input, "values")))}], output_features: [{Declare(Person.Target, "classes")}]";

    private string Declare(string name, string key)
    {
        var values = People.SelectMany(person => person.Rows).Select(row => row[name]).ToList();
        return values[0] is double
            ? JsonSerializer.Serialize(
                new
                {
                    name,
                    type = "number",
                    min = values.Min(),
                    max = values.Max(),
                }
            )
            : $"{{ name: {name}, type: category, {key}: {JsonSerializer.Serialize(values.Cast<string>().Distinct().Order(StringComparer.Ordinal))} }}";
    }
}
