using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>A missing value in a column that had none in training is imputed, with the same value and a note for every consumer.</summary>
public sealed class ImputationTests(CasesSilo silo)
{
    private const string Header = "size,city,member,day,shop,price";

    private const string Note =
        "'size' with '14.5' (2 rows); 'city' with 'Oslo' (1 row); 'member' with 'true' (1 row); 'day' with '2025-01-03' (1 row); 'floors' with '12' (1 row); 'brand' with 'big' (1 row)";

    [Fact]
    public async Task Missing_cells_and_unknown_keys_are_imputed_by_every_consumer()
    {
        await TrainAsync();
        var missing = await WriteAsync(
            "missing.csv",
            Header,
            ",,,,s1,50",
            ",Bern,false,2025-01-02,s2,50",
            "12,Oslo,true,2025-01-02,unknown,50"
        );
        var filled = await WriteAsync(
            "filled.csv",
            $"{Header},floors,brand",
            "14.5,Oslo,true,2025-01-03,s1,50,,",
            "14.5,Bern,false,2025-01-02,s2,50,,",
            "12,Oslo,true,2025-01-02,unknown,50,12,big"
        );
        (
            await silo.Oml(
                "dataset",
                "import",
                "imputed-new",
                missing,
                "--validation",
                "0",
                "--test",
                "0"
            )
        ).Done();

        var file = (await silo.Oml("predict", "imputed", "--file", missing)).Done();
        var expected = Predictions(await silo.Oml("predict", "imputed", "--file", filled), 8);
        var evaluation = await silo.Oml("model", "evaluate", "imputed", missing);
        var batch = await silo.Oml(
            "job",
            "create",
            await WriteAsync(
                "batch.yaml",
                "{ model: imputed, dataset: imputed-new, prefix: p_, output: imputed-scored }"
            ),
            "--follow"
        );
        var comparison = await silo.Oml(
            "task",
            "create",
            "evaluate",
            await WriteAsync(
                "evaluate.yaml",
                "{ model: imputed@1, dataset: imputed-new, split: all }"
            ),
            "--follow"
        );
        var single = await silo.Oml(
            "predict",
            "imputed",
            "--json",
            "--row",
            "size=12",
            "city=Oslo",
            "member=true",
            "day=2025-01-02",
            "shop=unknown"
        );
        var incomplete = await silo.Oml(
            "predict",
            "imputed",
            "--row",
            "city=Oslo",
            "member=true",
            "day=2025-01-02",
            "shop=s1"
        );

        Assert.Equal(expected, Predictions(file, 6));
        Assert.Contains("imputed '14.5' for the missing 'size'", file.Out);
        foreach (
            var text in new[]
            {
                file.Error,
                evaluation.Done().Out,
                batch.Done().Out,
                comparison.Done().Out,
            }
        )
            Assert.Contains(Note, text);
        Assert.Equal(expected[2], PriceOf(single.Done().Json), 0.001);
        Assert.Equal(
            "big",
            single
                .Json.GetProperty("features")
                .GetProperty("imputedValues")
                .GetProperty("brand")
                .GetString()
        );
        Assert.Contains("'size' is missing", incomplete.Error);
    }

    private static double PriceOf(JsonElement response) =>
        response
            .GetProperty("predictions")[0]
            .GetProperty("outputs")
            .GetProperty("price")
            .GetDouble();

    private static double[] Predictions(OmlRun run, int column) =>
        [
            .. run.Done()
                .Out.Split("\r\n")[1..^1]
                .Select(line =>
                    double.Parse(line.Split(',')[column], CultureInfo.InvariantCulture)
                ),
        ];

    private async Task TrainAsync()
    {
        var rows = Enumerable
            .Range(0, 420)
            .Select(row =>
            {
                var (size, shop, isBern, isMember) = (
                    10 + (row % 10),
                    row % 3,
                    row % 7 == 0,
                    row % 4 != 0
                );
                var price = size + (20 * shop) + (isBern ? 9 : 0) + (isMember ? 5 : 0);
                return $"{size},{(isBern ? "Bern" : "Oslo")},{isMember},2025-01-0{1 + (row % 5)},s{shop},{price}";
            });
        var sales = await WriteAsync("sales.csv", [Header, .. rows]);
        var shops = await WriteAsync(
            "shops.csv",
            "shop,floors,brand",
            "s0,11,small",
            "s1,12,big",
            "s2,13,big"
        );
        (
            await silo.Oml(
                "dataset",
                "import",
                "imputed",
                sales,
                "--validation",
                "0",
                "--test",
                "0"
            )
        ).Done();
        (await silo.Oml("dataset", "import", "imputed-shops", shops)).Done();
        var view = await WriteAsync(
            "view.yaml",
            "{ dataset: imputed-shops, keys: [shop], features: [floors, brand] }"
        );
        (await silo.Oml("feature-view", "create", "imputed-shops", view)).Done();
        var config = await WriteAsync(
            "train.yaml",
            "model: imputed",
            "dataset: imputed",
            "features: [imputed-shops]",
            "input_features: { except: [shop] }",
            "output_features: [{ name: price, type: number }]",
            "model_type: trees"
        );
        (await silo.Oml("train", config, "--follow")).Done();
    }

    private async Task<string> WriteAsync(string name, params string[] lines)
    {
        var path = silo.Scratch($"imputed-{name}");
        await File.WriteAllLinesAsync(path, lines, TestContext.Current.CancellationToken);
        return path;
    }
}
