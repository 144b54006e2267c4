using System.Text.Json;

namespace OrleansMl.Cases.Tests.Features;

/// <summary>A model that learned pseudonyms gives the same prediction for the real values, wherever they enter.</summary>
public sealed class PseudonymizedInputTests(CasesSilo silo) : FeatureCases(silo)
{
    private static readonly int[] Customers = [.. Enumerable.Range(1_000, 4)];

    [Theory]
    [InlineData("ps-input", "input_features: [{ name: customer, type: category }]")]
    [InlineData(
        "ps-key",
        "features: [ps-key-plans], input_features: [{ name: seats, type: number }]"
    )]
    public async Task Requests_tables_and_outcomes_are_pseudonymized_like_the_training_data(
        string name,
        string inputs
    )
    {
        await ImportProtectedAsync(
            name,
            "customer,visit,spend",
            Enumerable
                .Range(0, 400)
                .Select(i => $"{Customers[i % 4]},{i},{SpendOf(Customers[i % 4])}")
        );
        await ImportProtectedAsync(
            $"{name}-plans",
            "customer,seats",
            Customers.Select(customer => $"{customer},{customer - 990}")
        );
        await SaveAsync(
            $"{name}-plans",
            $"{{ dataset: {name}-plans, keys: [customer], features: [seats] }}"
        );
        var config = await WriteAsync(
            $"{name}.yaml",
            $"{{ model: {name}, dataset: {name}, model_type: trees, {inputs}, output_features: [{{ name: spend, type: number }}] }}"
        );
        (await Silo.Oml("train", config, "--follow")).Done();
        var file = await WriteAsync($"{name}-new.csv", "customer,visit\n1003,1\n1000,2\n");
        (await Silo.Oml("dataset", "import", $"{name}-new", file)).Done();

        var model = $"/api/v1/models/{name}";
        var request = new
        {
            instances = new[] { new { customer = "1003" }, new { customer = "1000" } },
        };
        var response = await PostAsync($"{model}/predict", request);
        var ofFile = await Silo.Oml("predict", name, "--file", file, "--json");
        using var scoring = new HttpRequestMessage(
            HttpMethod.Post,
            $"{model}/predict/dataset?dataset={name}-new"
        );
        scoring.Headers.Accept.ParseAdd("application/x-ndjson");
        using var ofDataset = await Silo.Http.SendAsync(scoring, Token);

        Assert.DoesNotContain("notes", response.GetRawText());
        AssertSpends(response.GetProperty("predictions").EnumerateArray());
        foreach (
            var lines in new[]
            {
                ofFile.Done().Out,
                await ofDataset.Content.ReadAsStringAsync(Token),
            }
        )
            AssertSpends(
                lines
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(line => JsonElement.Parse(line).GetProperty("prediction"))
            );

        (await Silo.Oml("model", "retrain", name, "--continuous", "--key", "customer")).Done();
        await UntilAsync(
            () => PostAsync($"{model}/predict", request),
            seen => seen.TryGetProperty("predictionId", out _)
        );
        var reported = await PostAsync(
            $"{model}/feedback",
            new { outcomes = new[] { new { key = "1003", actual = 400 } } }
        );
        Assert.Equal(1, reported.GetProperty("quality").GetProperty("joined").GetInt32());
    }

    [Fact]
    public async Task A_key_that_the_model_does_not_read_is_stored_as_its_pseudonym()
    {
        const string Name = "ps-unread";
        await ImportProtectedAsync(
            Name,
            "customer,visit,spend",
            Enumerable.Range(0, 200).Select(i => $"c{i},{i},{2 * i}")
        );
        var config = await WriteAsync(
            $"{Name}.yaml",
            $"{{ model: {Name}, dataset: {Name}, input_features: [{{ name: visit, type: number }}], output_features: [{{ name: spend, type: number }}] }}"
        );
        (await Silo.Oml("train", config, "--follow")).Done();
        (await Silo.Oml("model", "retrain", Name, "--continuous", "--key", "customer")).Done();

        var model = $"/api/v1/models/{Name}";
        await UntilAsync(
            () =>
                PostAsync(
                    $"{model}/predict",
                    new { instances = new[] { new { customer = "ann", visit = 7 } } }
                ),
            seen => seen.TryGetProperty("predictionId", out _)
        );
        await PostAsync(
            $"{model}/feedback",
            new { outcomes = new[] { new { key = "ann", actual = 14 } } }
        );
        await Silo.Oml("model", "retrain", Name, "--follow");

        var file = Silo.Scratch($"{Name}-outcomes.csv");
        (await Silo.Oml("dataset", "export", $"{Name}-outcomes", file)).Done();
        var lines = await File.ReadAllLinesAsync(file, Token);
        Assert.Equal(201, lines.Count(line => line.Contains("ps_", StringComparison.Ordinal)));
        Assert.DoesNotContain(lines, line => line.Contains("ann", StringComparison.Ordinal));
    }

    private static int SpendOf(int customer) => 100 * (customer - 999);

    private static void AssertSpends(IEnumerable<JsonElement> predictions) =>
        Assert.Equal(
            [400, 100],
            predictions.Select(each => Math.Round(each.GetProperty("value").GetDouble() / 50) * 50)
        );

    private async Task ImportProtectedAsync(string name, string header, IEnumerable<string> rows)
    {
        var file = await WriteAsync($"{name}.csv", string.Join('\n', rows.Prepend(header)));
        (await Silo.Oml("dataset", "import", name, file, "--pseudonymize", "customer")).Done();
    }
}
