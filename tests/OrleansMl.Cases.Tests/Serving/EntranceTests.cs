using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>The same rows get the same predictions through every entrance. <c>test_entrances.py</c> and <c>test_value_entrances.py</c> add the others.</summary>
public sealed class EntranceTests(CasesSilo silo)
{
    private const string Model = "entrances";
    private const string Header = "size,at,city,note";

    private static readonly string[] Cities = ["Zürich", "İzmir", "東京", "São Paulo", "Αθήνα"];

    private static readonly string[] Paddings = ["", "", " ", "\u00A0", "\u3000"];
    private static readonly string[] Words = ["größe", "ΚΑΚΟΣ", "хорошо", "a,b", "\"so\"", "🙂"];
    private static readonly Row Empty = new(null, null, null, null);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Random_rows_get_the_same_predictions_and_dates_in_other_units_are_rejected()
    {
        await TrainAsync();
        using var host = new HostBuilder()
            .UseOrleansClient(client =>
                client.UseLocalhostClustering(silo.OrleansPort, "oml", "oml")
            )
            .Build();
        await host.StartAsync(Cancel);
        using var http = InferenceClient.OverHttp(new() { Endpoints = [silo.Address] });
        using var grpc = InferenceClient.OverGrpc(new() { Endpoints = [silo.GrpcAddress] });
        using var grains = InferenceClient.OverGrains(
            host.Services.GetRequiredService<IGrainFactory>()
        );
        IInferenceClient[] clients = [http, grpc, grains];
        var factory = host.Services.GetRequiredService<IGrainFactory>();

        for (var seed = 1; seed <= 3; seed++)
        {
            var random = new Random(seed);
            Row[] rows =
            [
                Empty,
                .. Enumerable
                    .Range(0, random.Next(30, 400))
                    .Select(_ => random.Next(10) == 0 ? Empty : Draw(random, [.. Cities, "Łódź"])),
                Empty,
            ];
            await CompareAsync(rows, clients, factory, seed);
        }

        await RejectOtherUnitsAsync(clients);
        await host.StopAsync(Cancel);
    }

    private async Task CompareAsync(
        Row[] rows,
        IInferenceClient[] clients,
        IGrainFactory grains,
        int seed
    )
    {
        var expected = Prices(
            await PostAsync(
                "predict",
                JsonSerializer.Serialize(new { instances = rows }, JsonSerializerOptions.Web)
            )
        );
        var random = new Random(seed);
        rows = Array.ConvertAll(rows, row => row with { City = Respell(random, row.City) });

        var csv = Lines([Header, .. rows.Select(row => row.ToCsv())]);
        var records = JsonSerializer.Serialize(rows, JsonSerializerOptions.Web);
        Assert.Equal(rows.Length, expected.Length);
        Assert.True(expected.Distinct().Count() > rows.Length / 3, "The model ignores its inputs.");

        var results = new Dictionary<string, double[]>
        {
            ["CSV file"] = await ScoreFileAsync("rows.csv", csv),
            ["JSON file"] = await ScoreFileAsync("rows.json", records),
            ["invocations"] = Prices(
                await PostAsync("invocations", $$"""{"dataframe_records":{{records}}}""")
            ),
            ["CSV invocations"] = Prices(await PostAsync("invocations", csv, "text/csv")),
            ["batch job"] = await ScoreInJobAsync(rows, $"{Model}-{seed}"),
            ["ImportRowsAsync"] = await ScoreTypedRowsAsync(rows, grains, $"{Model}-typed-{seed}"),
        };
        string[] names = ["OverHttp", "OverGrpc", "OverGrains"];
        foreach (var (i, client) in clients.Index())
        {
            var response = await client.InferAsync(
                Model,
                await ToRequestAsync(client, rows),
                null,
                Cancel
            );
            results[names[i]] = [.. response.Outputs[0].AsFloat32().Select(price => (double)price)];
        }

        foreach (var (entrance, prices) in results)
        {
            Assert.True(
                prices.Length == rows.Length,
                $"Seed {seed}, {entrance}: {prices.Length} of {rows.Length} rows."
            );
            foreach (var (row, wanted, got) in rows.Zip(expected, prices))
                Assert.True(
                    Math.Abs(wanted - got) < 1e-3,
                    $"Seed {seed}, {entrance}, {row}: {got}, not {wanted}."
                );
        }
    }

    private async Task RejectOtherUnitsAsync(IInferenceClient[] clients)
    {
        var row = new Row(
            1,
            new DateTime(2026, 1, 20, 18, 0, 0, DateTimeKind.Unspecified),
            "東京",
            "größe"
        );
        var microseconds = row.Microseconds;
        var expected = Prices(
            await PostAsync(
                "predict",
                JsonSerializer.Serialize(
                    new { instances = new[] { row } },
                    JsonSerializerOptions.Web
                )
            )
        );
        Assert.Equal(expected, Prices(await PostAsync("predict", Body($"{microseconds}"))));

        foreach (
            var number in new[]
            {
                microseconds / 1_000_000,
                microseconds / 1_000,
                microseconds * 1_000,
                20260120,
            }
        )
        {
            foreach (var route in new[] { "predict", "invocations" })
            foreach (var json in new[] { $"{number}", $"{number}.0", $"\"{number}\"" })
                Assert.Contains(
                    ".at: expected a date",
                    await PostAsync(route, Body(json), status: HttpStatusCode.BadRequest)
                );

            foreach (var client in clients)
            {
                var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
                    InferAtAsync(client, number)
                );
                Assert.Contains("'at': expected dates as microseconds", error.Message);
            }
        }

        // A birthday in February 1970 is as small as a recent time in milliseconds.
        await InferAtAsync(clients[1], 40 * TimeSpan.MicrosecondsPerDay);
        await PostAsync("predict", Body("\"1970-02-10 07:30\""));

        static string Body(string at) =>
            $$"""{"instances":[{"size":1,"at":{{at}},"city":"東京","note":"größe"}]}""";

        async Task InferAtAsync(IInferenceClient client, long at)
        {
            var request = await ToRequestAsync(client, [row]);
            var inputs = request.Inputs.Select(input =>
                input.Name == "at" ? TensorData.Int64("at", [at], input.Shape) : input
            );
            await client.InferAsync(Model, request with { Inputs = [.. inputs] }, null, Cancel);
        }
    }

    private static string? Respell(Random random, string? city) =>
        city is null
            ? null
            : Paddings[random.Next(Paddings.Length)]
                + (
                    random.Next(2) == 0
                        ? city
                        : city.Replace("ü", "u\u0308", StringComparison.Ordinal)
                            .Replace("ã", "a\u0303", StringComparison.Ordinal)
                            .Replace(' ', '\u00A0')
                )
                + Paddings[random.Next(Paddings.Length)];

    private static Row Draw(Random random, string[] cities)
    {
        var start = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Unspecified);
        return new Row(
            IsMissing() ? null : random.Next(-400, 400) / 8.0,
            IsMissing() ? null : start.AddMinutes(random.Next(60 * 24 * 60)),
            IsMissing() ? null : cities[random.Next(cities.Length)],
            IsMissing() ? null : string.Join(' ', random.GetItems(Words, random.Next(1, 5)))
        );

        bool IsMissing() => random.Next(6) == 0;
    }

    private async Task TrainAsync()
    {
        var random = new Random(0);
        var lines =
            from row in Enumerable.Range(0, 600).Select(_ => Draw(random, Cities))
            let price = (row.Size ?? 60)
                + (3 * (row.At?.Hour ?? -9))
                + (20 * Array.IndexOf(Cities, row.City))
                + (row.Note?.Contains(Words[0], StringComparison.Ordinal) == true ? 40 : 0)
            select FormattableString.Invariant($"{row.ToCsv()},{price}");
        var table = await WriteAsync("training.csv", Lines([$"{Header},price", .. lines]));
        (await silo.Oml("dataset", "import", Model, table)).Done();

        var config = await WriteAsync(
            "training.yaml",
            $$"""
            model: {{Model}}
            dataset: {{Model}}
            input_features:
              - { name: size, type: number }
              - { name: at, type: date }
              - { name: city, type: category }
              - { name: note, type: text }
            output_features: [{ name: price, type: number }]
            model_type: trees
            trees: { num_iterations: 40 }
            """
        );
        (await silo.Oml("train", config, "--follow")).Done();
    }

    private async Task<double[]> ScoreFileAsync(string name, string content)
    {
        var output = silo.Scratch($"{Model}-scored.csv");
        (
            await silo.Oml(
                "predict",
                Model,
                "--file",
                await WriteAsync(name, content),
                "--output",
                output
            )
        ).Done();
        return ColumnFromEnd(await File.ReadAllLinesAsync(output, Cancel), "predicted_price");
    }

    // The import skips a line without any value, so the rows get numbers.
    private async Task<double[]> ScoreInJobAsync(Row[] rows, string dataset)
    {
        var table = await WriteAsync(
            "numbered.csv",
            Lines([$"id,{Header}", .. rows.Select((row, i) => $"{i},{row.ToCsv()}")])
        );
        (await silo.Oml("dataset", "import", dataset, table)).Done();
        return await ScoreDatasetAsync(dataset);
    }

    private async Task<double[]> ScoreTypedRowsAsync(
        Row[] rows,
        IGrainFactory grains,
        string dataset
    )
    {
        await grains
            .GetGrain<IDatasetImportGrain>(dataset)
            .ImportRowsAsync(
                rows.Select(
                    (row, id) =>
                        new
                        {
                            id,
                            size = row.Size,
                            at = row.At,
                            city = row.City,
                            note = row.Note,
                        }
                ),
                cancellationToken: Cancel
            );
        return await ScoreDatasetAsync(dataset);
    }

    private async Task<double[]> ScoreDatasetAsync(string dataset)
    {
        var job = await WriteAsync(
            "job.yaml",
            $"{{ model: {Model}, dataset: {dataset}, prefix: p_, output: {dataset}-scored }}"
        );
        (await silo.Oml("job", "create", job, "--follow")).Done();

        var output = silo.Scratch($"{dataset}.csv");
        (await silo.Oml("dataset", "export", $"{dataset}-scored", output)).Done();
        return ColumnFromEnd(await File.ReadAllLinesAsync(output, Cancel), "p_price");
    }

    // Only the columns before the prediction contain commas.
    private static double[] ColumnFromEnd(string[] lines, string name)
    {
        var names = lines[0].Split(',');
        var place = ^(names.Length - Array.IndexOf(names, name));
        return
        [
            .. lines
                .Skip(1)
                .Select(line => double.Parse(line.Split(',')[place], CultureInfo.InvariantCulture)),
        ];
    }

    private static async Task<InferenceRequest> ToRequestAsync(IInferenceClient client, Row[] rows)
    {
        var inputs = (await client.DescribeAsync(Model, null, Cancel)).Inputs;
        long[] shape = [rows.Length, .. inputs[0].Shape.Skip(1)];
        return new InferenceRequest
        {
            Inputs =
            [
                TensorData.Float32(
                    "size",
                    [.. rows.Select(row => (float)(row.Size ?? double.NaN))],
                    shape
                ),
                TensorData.Int64("at", [.. rows.Select(row => row.Microseconds)], shape),
                TensorData.Text("city", [.. rows.Select(row => row.City ?? "")], shape),
                TensorData.Text("note", [.. rows.Select(row => row.Note ?? "")], shape),
            ],
        };
    }

    private async Task<string> PostAsync(
        string route,
        string body,
        string type = "application/json",
        HttpStatusCode status = HttpStatusCode.OK
    )
    {
        using var content = new StringContent(body, Encoding.UTF8, type);
        using var response = await silo.Http.PostAsync(
            $"/api/v1/models/{Model}/{route}",
            content,
            Cancel
        );
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.StatusCode == status, $"{response.StatusCode}: {text}");
        return text;
    }

    private static double[] Prices(string response) =>
        [
            .. JsonSerializer
                .Deserialize<JsonElement>(response)
                .GetProperty("predictions")
                .EnumerateArray()
                .Select(row =>
                    (
                        row.ValueKind is JsonValueKind.Object ? row.GetProperty("value") : row
                    ).GetDouble()
                ),
        ];

    private static string Lines(string[] lines) => string.Join('\n', lines) + '\n';

    private async Task<string> WriteAsync(string name, string content)
    {
        var path = silo.Scratch($"{Model}-{name}");
        await File.WriteAllTextAsync(path, content, Cancel);
        return path;
    }

    private sealed record Row(double? Size, DateTime? At, string? City, string? Note)
    {
        internal long Microseconds =>
            At is { } at
                ? (at - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond
                : long.MinValue;

        internal string ToCsv() =>
            FormattableString.Invariant(
                $"{Size},{At:yyyy-MM-dd HH:mm:ss},{Quote(City)},{Quote(Note)}"
            );

        private static string Quote(string? text) =>
            text is null ? "" : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
