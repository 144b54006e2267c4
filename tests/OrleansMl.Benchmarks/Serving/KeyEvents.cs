using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>Generated events with ten inputs. The keys take turns, which is the worst order for a cache.</summary>
internal sealed class KeyEvents(int count, int keys)
{
    private const int Inputs = 10;

    public int Count => count;

    public static string Columns { get; } =
        string.Join(
            ", ",
            Enumerable.Range(0, Inputs).Select(i => $"{{ name: x{i}, type: number }}")
        );

    /// <summary>The inputs of one row, as JSON.</summary>
    public static string Instance { get; } =
        $"{{{string.Join(',', Enumerable.Range(0, Inputs).Select(i => $"\"x{i}\":0.{i}25"))}}}";

    private static string[] Names { get; } =
    ["key", "y", .. Enumerable.Range(0, Inputs).Select(i => $"x{i}")];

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
                            $"{{{string.Join(',', Names.Zip(row, (name, value) => $"\"{name}\":{value}"))}}}"
                        ),
                    }
            );

    private IEnumerable<string[]> Generate()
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
            yield return
            [
                .. inputs
                    .Prepend(target)
                    .Prepend(key)
                    .Select(value => value.ToString("0.###", CultureInfo.InvariantCulture)),
            ];
        }
    }
}
