using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Trust;
using static System.Net.HttpStatusCode;
using static OrleansMl.Cases.Tests.Projects.ProjectsSilo;

namespace OrleansMl.Cases.Tests.Projects;

/// <summary>The data that a model owns, and what derives from it, is protected like the model.</summary>
[Collection(nameof(SharedProjectsSilo))]
public sealed class ModelDataTests(ProjectsSilo silo)
{
    private const string Limited = "limited to the models";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string File => JsonSerializer.Serialize(new { paths = new[] { silo.Parcels } });

    [Fact]
    public async Task A_recommenders_histories_leave_the_cluster_only_as_its_recommendations_or_for_its_readers()
    {
        const string Output =
            "time: bought, output_features: [{ name: sku, type: recommendation, user: customer, topic: shop.sales }]";
        var sales = Enumerable
            .Range(0, 480)
            .Select(i => $"u{i % 60},{"ab"[i % 2]}{i * 7 % 23},2026-01-{1 + (i / 60):00}\n");
        var file = silo.Write("sales.csv", $"customer,sku,bought\n{string.Concat(sales)}");
        var owner = await silo.CreateKeyAsync("picks --role shop:trainer --model shop.picks");
        (await owner.OmlAsync($"dataset import shop.sold {file}")).Done();
        await TrainAsync(owner, "picks", $"{{ model: shop.picks, dataset: shop.sold, {Output} }}");
        await silo.Shop.SucceedAsync(
            "PUT features/shop.last-item",
            "{ view: shop.picks-history, features: [{ name: item, value: \"CAST(history AS VARCHAR)\", type: text }] }"
        );

        var page = await silo.CreateKeyAsync("page --role shop:predictor --model shop.picks");
        var rival = await silo.CreateKeyAsync("rival --role shop:operator --model shop.rival");
        var app = await silo.CreateKeyAsync("history-app --role shop:predictor");
        await page.SucceedAsync("POST models/shop.picks/recommend", """{"user": "u1"}""");
        await silo.Shop.SucceedAsync("POST features/read", Read("shop.picks-history"));
        await owner.SucceedAsync("GET datasets/shop.sold/versions/1/rows");
        await owner.SucceedAsync(
            "POST runs/check",
            $"{{ model: shop.picks, dataset: shop.sold, {Output} }}"
        );
        await app.SucceedAsync(
            "POST features/read",
            """{"features": ["shop.ratings"], "rows": [{"carrier": "A"}]}"""
        );

        foreach (
            var (caller, reason) in new[] { (page, Limited), (rival, Limited), (app, "histories") }
        )
        {
            using var host = await silo.ConnectAsync(caller);
            var grain = host
                .Services.GetRequiredService<IGrainFactory>()
                .GetGrain<IFeatureViewGrain>("shop.ratings");
            foreach (
                var view in new[] { "shop.picks-history", "shop.picks-history@1", "shop.last-item" }
            )
            {
                await caller.FailAsync(Forbidden, reason, "POST features/read", Read(view));
                await caller.FailAsync(
                    Forbidden,
                    reason,
                    "POST ../../get-online-features",
                    $$$"""{"features": ["{{{view}}}:history"], "entities": {"customer": ["u1"]}}"""
                );
                var request = new FeatureRequest
                {
                    Features = new[] { view },
                    Rows = new[] { new Dictionary<string, string> { ["customer"] = "u1" } },
                };
                await Assert.ThrowsAsync<AccessRefusedException>(() =>
                    grain.ReadAsync(request, Token)
                );
            }
        }

        await rival.SucceedAsync("POST datasets/shop.rival/import-path", File);
        (string Request, string? Body)[] detours =
        [
            ("GET datasets/shop.sold/versions/1/export", null),
            (
                "PUT features/shop.rival",
                "{ topic: shop.sales, dataset: shop.copy, keys: [customer] }"
            ),
            (
                "PUT features/shop.rival",
                "{ topic: shop.events, dataset: shop.copy, keys: [customer] }"
            ),
            ("PUT features/shop.rival", "{ dataset: shop.sold, keys: [customer] }"),
            (
                "PUT features/shop.rival",
                "{ view: shop.last-item, features: [{ name: x, value: item }] }"
            ),
            ("PUT features/shop.rival", "{ model: shop.picks }"),
            ("POST runs", $"{{ model: shop.rival, dataset: shop.rival, {Output} }}"),
            (
                "POST runs",
                $"{{ model: shop.rival, dataset: shop.rival, features: [shop.last-item], {Trees} }}"
            ),
        ];
        foreach (var (request, body) in detours)
            await rival.FailAsync(Forbidden, "shop.rival", request, body);

        static string Read(string view) =>
            $$"""{"features": ["{{view}}"], "rows": [{"customer": "u1"}]}""";
    }

    [Fact]
    public async Task A_key_for_another_model_neither_creates_nor_changes_nor_reads_a_models_outcomes()
    {
        // The pattern covers a model 'shop.eta-held', whose outcomes would have the name of the held rows of 'shop.eta'.
        var other = await silo.CreateKeyAsync("other --role shop:operator --model shop.eta-*");
        var owner = await silo.CreateKeyAsync("eta --role shop:trainer --model shop.eta");
        string[] owned = ["outcomes", "held-outcomes", "open-outcomes", "payloads", "rows"];
        await DenyChangesAsync();

        await owner.SucceedAsync("POST datasets/shop.trips/import-path", File);
        await TrainAsync(owner, "eta", $"{{ model: shop.eta, dataset: shop.trips, {Trees} }}");
        (await silo.Shop.OmlAsync("model retrain shop.eta --continuous --follow")).Done();
        var job = await silo.Shop.SucceedAsync(
            "POST jobs",
            "{ model: shop.eta, dataset: shop.eta-outcomes, output: shop.scored, keep: [km] }"
        );
        await silo.Shop.WaitAsync($"jobs/{job.GetProperty("id")}");
        await DenyChangesAsync();

        using var host = await silo.ConnectAsync(other);
        var grains = host.Services.GetRequiredService<IGrainFactory>();
        foreach (var dataset in new[] { "shop.eta-outcomes", "shop.scored" })
        {
            await owner.SucceedAsync($"GET datasets/{dataset}/versions/1/rows");
            (string Request, string? Body)[] uses =
            [
                ($"GET datasets/{dataset}/versions/1/rows", null),
                ($"DELETE datasets/{dataset}", null),
                ($"POST models/shop.eta-2/predict/dataset?dataset={dataset}", null),
                ("POST runs/template", $$"""{"dataset": "{{dataset}}@1", "targets": ["late"]}"""),
                ("POST runs", $"{{ model: shop.eta-2, dataset: {dataset}, {Trees} }}"),
                ("POST jobs", $"{{ model: shop.eta-2, dataset: {dataset} }}"),
            ];
            foreach (var (request, body) in uses)
                await other.FailAsync(Forbidden, "model 'shop.eta'", request, body);
            await Assert.ThrowsAsync<AccessRefusedException>(() =>
                grains.GetGrain<IDatasetGrain>(dataset).GetAsync(Token)
            );
        }

        var app = await silo.CreateKeyAsync("outcomes-app --role shop:predictor");
        await app.FailAsync(Forbidden, "reader", $"GET jobs/{job.GetProperty("id")}/parts/0");

        Assert.Contains("shop.eta-outcomes", $"{await owner.SucceedAsync("GET datasets")}");
        Assert.DoesNotContain("shop.eta-outcomes", $"{await other.SucceedAsync("GET datasets")}");

        // A dataset that only has such a name is ordinary data.
        await silo.Shop.SucceedAsync("POST datasets/shop.trial-outcomes/import-path", File);
        await other.SucceedAsync("POST datasets/shop.trial-outcomes/import-path", File);

        async Task DenyChangesAsync()
        {
            foreach (var suffix in owned)
                await other.FailAsync(
                    Forbidden,
                    "model 'shop.eta'",
                    $"POST datasets/shop.eta-{suffix}/import-path",
                    File
                );
            await other.FailAsync(
                Forbidden,
                "model 'shop.eta'",
                "PUT features/shop.eta-history",
                "{ dataset: shop.absent, keys: [carrier] }"
            );
        }
    }

    [Fact]
    public async Task Training_on_the_name_of_a_purged_dataset_grants_nothing_of_its_sources()
    {
        var heir = await silo.CreateKeyAsync("heir --role shop:trainer --model shop.heir");
        var job = await silo.Shop.SucceedAsync(
            "POST jobs",
            "{ model: shop.late, dataset: shop.parcels, output: shop.estate }"
        );
        await silo.Shop.WaitAsync($"jobs/{job.GetProperty("id")}");
        (await silo.Shop.OmlAsync("dataset delete shop.estate --purge")).Done();

        await heir.SucceedAsync("POST datasets/shop.estate/import-path", File);
        await TrainAsync(heir, "heir", $"{{ model: shop.heir, dataset: shop.estate, {Trees} }}");

        await heir.SucceedAsync("GET datasets/shop.estate");
        await heir.FailAsync(Forbidden, "it holds data of", "GET datasets/shop.parcels");
    }

    private async Task TrainAsync(ApiCaller caller, string name, string config) =>
        (await caller.OmlAsync($"train {silo.Write($"{name}.yaml", config)} --follow")).Done();
}
