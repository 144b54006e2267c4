using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>Runs in isolation, because it measures the silo's CPU time.</summary>
[Collection(nameof(WideTableTests))]
[CollectionDefinition(nameof(WideTableTests), DisableParallelization = true)]
public sealed class WideTableTests(CasesSilo silo)
{
    private const int Rows = 100;
    private const int Few = 100;
    private const int Many = 900;

    // A linear name lookup would cost nine times as much per value.
    private const double MostTimes = 3;

    [Fact]
    public async Task A_value_costs_the_same_with_900_columns_as_with_100()
    {
        var random = new Random(1);
        var table = new StringBuilder()
            .AppendJoin(',', Enumerable.Range(0, Many).Select(c => $"c{c}"))
            .Append(",y\n");
        for (var row = 0; row < Rows; row++)
            table
                .AppendJoin(',', Enumerable.Range(0, Many + 1).Select(_ => random.Next(10)))
                .Append('\n');
        var file = silo.Scratch("wide.csv");
        await File.WriteAllTextAsync(file, table.ToString(), TestContext.Current.CancellationToken);
        (await silo.Oml("dataset", "import", "wide", file)).Done();

        var few = await CostAsync(Few, calls: 90);
        var many = await CostAsync(Many, calls: 10);

        Assert.InRange(many, 0, few * MostTimes);
    }

    // Processor time for as many values, whatever the number of columns.
    private async Task<double> CostAsync(int columns, int calls)
    {
        var model = $"wide-{columns}";
        var configuration = silo.Scratch($"{model}.yaml");
        var inputs = string.Concat(
            Enumerable.Range(0, columns).Select(c => $"  - {{ name: c{c}, type: number }}\n")
        );
        await File.WriteAllTextAsync(
            configuration,
            $"model: {model}\ndataset: wide\ninput_features:\n{inputs}output_features: [{{ name: y, type: number }}]\ntrainer: {{ epochs: 1 }}\n",
            TestContext.Current.CancellationToken
        );
        (await silo.Oml("train", configuration, "--follow")).Done();

        var row = Enumerable.Range(0, columns).ToDictionary(c => $"c{c}", _ => 1);
        var byName = JsonSerializer.Serialize(new { instances = Enumerable.Repeat(row, Rows) });
        await PostAsync($"api/v1/models/{model}/predict", byName);
        var least = double.MaxValue;
        for (var round = 0; round < 3; round++)
        {
            var before = ProcessorTime();
            for (var call = 0; call < calls; call++)
                await PostAsync($"api/v1/models/{model}/predict", byName);
            least = Math.Min(least, ProcessorTime() - before);
        }
        return least;
    }

    private async Task PostAsync(string path, string body)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await silo.Http.PostAsync(
            path,
            content,
            TestContext.Current.CancellationToken
        );
        Assert.True(
            answer.IsSuccessStatusCode,
            await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
        );
        var predictions = await answer.Content.ReadFromJsonAsync<JsonElement>(
            TestContext.Current.CancellationToken
        );
        Assert.Equal(Rows, predictions.GetProperty("predictions").GetArrayLength());
    }

    // The 14th and 15th field behind the process's name: clock ticks in user and kernel mode.
    private double ProcessorTime()
    {
        var stat = File.ReadAllText($"/proc/{silo.ProcessId}/stat");
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return double.Parse(fields[11], CultureInfo.InvariantCulture)
            + double.Parse(fields[12], CultureInfo.InvariantCulture);
    }
}
