using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>Generated events with ten numbers, or with the columns of a <see cref="MixedTable"/>. The keys take turns, which is the worst order for a cache.</summary>
internal sealed class KeyEvents(int count, int keys, bool isMixed = false)
{
    private const int Inputs = 10;

    public int Count => count;

    /// <summary>The <c>input_features</c> of a training configuration.</summary>
    public string Columns =>
        string.Join(
            ", ",
            InputNames.Select(
                (name, i) =>
                    $"{{ name: {name}, type: {(i < MixedTable.Numbers ? "number" : "category")} }}"
            )
        );

    /// <summary>The inputs of one row, as JSON.</summary>
    public static string Instance { get; } =
        $"{{{string.Join(',', Enumerable.Range(0, Inputs).Select(i => $"\"x{i}\":0.{i}25"))}}}";

    private IEnumerable<string> InputNames =>
        isMixed ? MixedTable.Inputs : Enumerable.Range(0, Inputs).Select(i => $"x{i}");

    private IEnumerable<string> Names => ["key", "y", .. InputNames];

    public void WriteCsv(string path) =>
        File.WriteAllLines(
            path,
            Generate().Select(row => string.Join(',', row)).Prepend(string.Join(',', Names))
        );

    public IEnumerable<EventRequest> ToRequests() =>
        Generate()
            .Select(
                (row, i) =>
                    new EventRequest
                    {
                        Id = i.ToString("D8", CultureInfo.InvariantCulture),
                        Key = row[0],
                        Data = JsonElement.Parse(
                            $"{{{string.Join(',', Names.Zip(row, (name, value) => $"\"{name}\":{ToJson(value)}"))}}}"
                        ),
                    }
            );

    private static string ToJson(string cell) =>
        cell.Length == 0 ? "null"
        : char.IsLetter(cell[0]) ? $"\"{cell}\""
        : cell;

    private static string Format(double value) =>
        double.IsNaN(value) ? "" : value.ToString("0.###", CultureInfo.InvariantCulture);

    private IEnumerable<string[]> Generate() => isMixed ? GenerateMixed() : GenerateNumbers();

    private IEnumerable<string[]> GenerateMixed()
    {
        foreach (var (i, row) in MixedTable.Generate(count, seed: 1).Index())
        {
            var key = i % keys;
            var target = (row.Label ? 3 : 0) + Math.Sin(key);
            yield return
            [
                Format(key),
                Format(target),
                .. row.Numbers.Select(value => Format(value)),
                .. row.Categories,
            ];
        }
    }

    private IEnumerable<string[]> GenerateNumbers()
    {
        var random = new Random(1);
        for (var i = 0; i < count; i++)
        {
            var key = i % keys;
            double[] inputs =
            [
                .. Enumerable.Range(0, Inputs).Select(_ => random.NextDouble() - 0.5),
            ];
            var target =
                inputs.Sum() + Math.Sin(key) + (Math.Cos(key) * inputs[0]) + random.NextDouble();
            yield return [.. inputs.Prepend(target).Prepend(key).Select(Format)];
        }
    }
}
