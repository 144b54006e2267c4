using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using static OrleansMl.Cases.Tests.Projects.ProjectsSilo;

namespace OrleansMl.Cases.Tests.Projects;

/// <summary>What the documents and tasks of one project can do to another, on a real silo with keys on.</summary>
[Collection(nameof(SharedProjectsSilo))]
public sealed partial class ProjectIsolationTests(ProjectsSilo silo)
{
    private const HttpStatusCode Forbidden = HttpStatusCode.Forbidden;
    private const string Network =
        "input_features: { except: [ordered] }, output_features: [{ name: late, type: binary }], trainer: { epochs: 1 }";

    private static readonly string[] Shareable =
    [
        "dataset shop.parcels",
        "dataset shop.carriers",
        "feature-view shop.ratings",
        "model shop.late",
        "topic shop.events",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_project_searches_runs_a_flow_scores_and_predicts_with_its_own_key()
    {
        var shop = silo.Shop;
        var search = silo.Write(
            "search.yaml",
            $"{{ trials: 1, budget: 2m, training: {{ model: shop.best, dataset: shop.parcels, cross_validation: 2, {Trees} }} }}"
        );
        await shop.SucceedAsync(
            "PUT flows/shop.nightly",
            """
            steps:
              load: { do: import, with: { dataset: shop.inbox, files: ["*.csv"] } }
              check: { do: validate, with: { dataset: "${load.dataset}" } }
              score: { do: score, with: { model: shop.late, dataset: "${load.dataset}", output: shop.scored } }
            """
        );

        (await shop.OmlAsync($"search create {search} --search-id tune")).Done();
        var flow = await RunFlowAsync(shop, "shop.nightly");
        var predicted = (await shop.OmlAsync("predict shop.late --row carrier=A km=90")).Done();

        Assert.True(
            !flow.TryGetProperty("error", out var error) || error.ValueKind is JsonValueKind.Null,
            $"{error}"
        );
        Assert.Contains("late", predicted.Out, StringComparison.Ordinal);
        Assert.Equal(
            200,
            (await shop.SucceedAsync("GET datasets/shop.scored/versions/1"))
                .GetProperty("rows")
                .GetInt32()
        );
        await shop.SucceedAsync("GET runs/shop.first");
        await shop.SucceedAsync("GET runs/shop.tune-best");
        // The tasks that the cluster derived, such as imports, joins and trials, are the shop's too.
        var tasks = (await silo.Root.SucceedAsync("GET work?limit=200"))
            .GetProperty("items")
            .EnumerateArray()
            .Select(item => $"{item.GetProperty("key")}")
            .ToList();
        foreach (
            var prefix in new[] { "shop.import-", "shop.rows-", "shop.features-", "shop.tune.t" }
        )
            Assert.Contains(tasks, id => id.StartsWith(prefix, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Another_projects_resources_are_readable_only_while_shared_and_never_writable()
    {
        var lab = silo.Lab;
        await ImportAsync(lab, "lab.rows");
        (
            await lab.OmlAsync(
                $"train {silo.Write("own.yaml", $"{{ model: lab.own, dataset: lab.rows, {Trees} }}")} --follow"
            )
        ).Done();
        (await lab.OmlAsync("topic create lab.in")).Done();
        (await lab.OmlAsync("topic create lab.out")).Done();
        const string Step = "steps: { check: { do: validate, with: { dataset: lab.rows } } }";
        const string Federated = "name: lab.fl, cohort: { size: 3 }, stop: { rounds: 1 }";
        (string Request, string Body)[] reads =
        [
            ("POST runs/check", $"{{ model: lab.m, dataset: shop.parcels, {Trees} }}"),
            (
                "POST runs/check",
                $"{{ model: lab.m, dataset: lab.rows, features: [shop.ratings], {Trees} }}"
            ),
            (
                "POST runs/check",
                $"{{ model: lab.m, dataset: lab.rows, features: [shop.ratings], start_from: shop.late, {Trees} }}"
            ),
            (
                "POST runs/check",
                $"{{ model: lab.m, dataset: lab.rows, online: {{ topic: shop.events }}, {Network} }}"
            ),
            ("POST jobs", "{ model: shop.late, dataset: lab.rows }"),
            ("POST jobs", "{ model: lab.own, dataset: shop.parcels, output: lab.scored }"),
            (
                "PUT schedules/lab.daily",
                "{ cron: '0 3 1 1 *', batch: { model: lab.own, dataset: shop.parcels } }"
            ),
            ("POST work/validate", "{ dataset: lab.rows, against: shop.parcels }"),
            ("POST work/evaluate", "{ model: lab.own, against: shop.late@1, dataset: lab.rows }"),
            (
                "POST work/training-set",
                "{ dataset: shop.parcels, features: [shop.ratings], output: lab.joined }"
            ),
            ("PUT features/lab.copy", "{ dataset: shop.carriers, keys: [carrier] }"),
            ("PUT features/lab.derived", "{ view: shop.ratings, features: [rating] }"),
            ("PUT features/lab.encoded", "{ model: shop.late }"),
            (
                "PUT pipelines/lab.chain",
                "{ steps: [{ name: one, model: shop.late }], outputs: { late: one.late } }"
            ),
            (
                "PUT topics/lab.in/subscriptions/score",
                """{"model": "shop.late", "output": "lab.out"}"""
            ),
            (
                "PUT models/lab.own/serving",
                """{"policy": {"watch": {"reference": "shop.parcels@1"}}}"""
            ),
            ("PUT flows/lab.a", $"{{ triggers: [{{ dataset: shop.parcels }}], {Step} }}"),
            ("PUT flows/lab.c", $"{{ triggers: [{{ topic: shop.events }}], {Step} }}"),
            (
                "PUT flows/lab.d",
                "steps: { check: { do: validate, with: { dataset: shop.parcels } } }"
            ),
            (
                "POST federated/check",
                $"{{ {Federated}, model: {{ start: shop.late, register_as: lab.fl }} }}"
            ),
            (
                "POST federated/check",
                $"{{ {Federated}, model: {{ start: lab.own }}, evaluation: {{ dataset: shop.parcels }} }}"
            ),
        ];
        (string Request, string Body)[] ownerOnly =
        [
            ("POST runs", $"{{ model: shop.late, dataset: lab.rows, {Trees} }}"),
            ("POST work/search", "{ dataset: shop.parcels, targets: [late] }"),
            ("POST jobs", "{ model: lab.own, dataset: lab.rows, output: shop.parcels }"),
            (
                "PUT schedules/lab.bad",
                "{ cron: '0 3 1 1 *', batch: { model: lab.own, dataset: lab.rows, output: shop.parcels } }"
            ),
            ("POST work/validate", "{ dataset: shop.parcels, mark: true }"),
            ("POST work/promote", "{ model: shop.late, if: any }"),
            ("POST work/features", "{ views: [shop.ratings] }"),
            (
                "POST work/training-set",
                "{ dataset: lab.rows, features: [shop.ratings], output: shop.parcels }"
            ),
            ("PUT features/lab.bad", "{ topic: lab.in, dataset: shop.carriers, keys: [carrier] }"),
            (
                "PUT topics/lab.in/subscriptions/bad",
                """{"model": "lab.own", "output": "shop.events"}"""
            ),
            (
                "PUT models/lab.own/serving",
                """{"policy": {"watch": {"payloads": {"dataset": "shop.parcels"}}}}"""
            ),
            (
                "PUT flows/lab.bad",
                "steps: { load: { do: import, with: { dataset: shop.parcels, files: [a.csv] } } }"
            ),
            ("PUT flows/lab.bad", $"{{ triggers: [{{ flow: shop.nightly }}], {Step} }}"),
            ("PUT flows/lab.bad", $"{{ triggers: [{{ alert: shop.late }}], {Step} }}"),
            ("POST federated/jobs", $"{{ {Federated}, model: {{ start: shop.late }} }}"),
        ];

        await Assert.AllAsync(reads, read =>
            lab.FailAsync(Forbidden, "does not share", read.Request, read.Body)
        );

        await silo.ShareAsync(true, Shareable);
        // The federated check gets to read the models, and finds that devices cannot train them.
        await Assert.AllAsync(reads, read =>
            read.Request == "POST federated/check"
                ? lab.FailAsync(HttpStatusCode.BadRequest, "boosted tree", read.Request, read.Body)
                : lab.SucceedAsync(read.Request, read.Body)
        );
        await Assert.AllAsync(ownerOnly, use =>
            lab.FailAsync(Forbidden, "project 'shop'", use.Request, use.Body)
        );

        const string ReadDerived = """{"features": ["lab.derived"], "rows": [{"carrier": "A"}]}""";
        await lab.SucceedAsync("POST features/read", ReadDerived);
        // Lineage shows only the steps that the caller may read.
        Assert.DoesNotContain(
            "lab.",
            $"{await silo.Shop.SucceedAsync("GET lineage/data/shop.carriers?from=true")}",
            StringComparison.Ordinal
        );
        Assert.Contains(
            "lab.copy",
            $"{await silo.Root.SucceedAsync("GET lineage/data/shop.carriers?from=true")}",
            StringComparison.Ordinal
        );

        // Definitions that were stored while the resources were shared stop reading them.
        await silo.ShareAsync(false, Shareable);
        await lab.FailAsync(Forbidden, "does not share", "POST features/read", ReadDerived);
        await lab.FailAsync(
            Forbidden,
            "does not share",
            "POST models/lab.chain/predict",
            """{"instances": [{"carrier": "A", "km": 1, "rating": 1}]}"""
        );
        Assert.Contains(
            "does not share",
            $"{await RunFlowAsync(lab, "lab.d")}",
            StringComparison.Ordinal
        );
        Assert.Contains(
            "does not share",
            (await lab.SendAsync("POST schedules/lab.daily/run")).Body,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Computed_names_earlier_runs_server_files_and_cached_results_stay_inside_the_project()
    {
        var lab = silo.Lab;
        const string Validate = "dataset: shop.parcels@1";
        await silo.ShareAsync(true, "dataset shop.parcels");
        await silo.Shop.SucceedAsync("POST work/validate?workId=same", Validate);
        await silo.Shop.WaitAsync("work/shop.same");
        await lab.SucceedAsync("POST work/validate?workId=same", Validate);
        Assert.Equal(1, (await lab.WaitAsync("work/lab.same")).GetProperty("attempt").GetInt32());

        // Only the model is shared, so its training data must not become the default of an evaluation.
        await silo.ShareAsync(false, "dataset shop.parcels");
        await silo.ShareAsync(true, "model shop.late");
        await lab.FailAsync(Forbidden, "does not share", "POST work/evaluate", "model: shop.late");
        await silo.ShareAsync(false, "model shop.late");

        await lab.SucceedAsync(
            "PUT flows/lab.computed",
            """
            steps:
              copy: { do: validate, for_each: [shop], with: { dataset: "${item}.parcels" } }
              load: { do: import, with: { dataset: lab.stolen, files: ["../shop/*.csv"] } }
            """
        );
        var run = $"{await RunFlowAsync(lab, "lab.computed")}";
        Assert.Contains("does not share", run, StringComparison.Ordinal);
        Assert.Contains("no files were found", run, StringComparison.Ordinal);
        Assert.Contains(
            "cannot be shared",
            (
                await lab.SendAsync(
                    "POST flows/lab.computed/run",
                    """{"from": "copy", "of": "shop.same"}"""
                )
            ).Body,
            StringComparison.Ordinal
        );

        var file = JsonSerializer.Serialize(new { paths = new[] { silo.Parcels } });
        await lab.FailAsync(
            HttpStatusCode.NotFound,
            "subdirectory named 'lab'",
            "POST datasets/lab.stolen/import-path",
            file
        );
        await silo.Root.FailAsync(
            HttpStatusCode.NotFound,
            "was not found",
            "POST datasets/stolen/import-path",
            file
        );
        await silo.Root.FailAsync(
            HttpStatusCode.BadRequest,
            "name of a project",
            "PUT flows/shop",
            "steps: { check: { do: validate, with: { dataset: rows } } }"
        );
        await silo.Shop.FailAsync(
            HttpStatusCode.BadRequest,
            "too long",
            $"POST work/validate?workId={new string('x', 98)}",
            Validate
        );
    }

    [Fact]
    public async Task Grain_calls_follow_the_same_rule_and_name_the_right_ID()
    {
        using var host = await silo.ConnectAsync(
            await silo.CreateKeyAsync("both --role shop:trainer --role lab:trainer")
        );
        var grains = host.Services.GetRequiredService<IGrainFactory>();

        await DeniedAsync("'shop.mine'", () =>
            grains
                .GetGrain<ITrainingGrain>("lab.mine")
                .SubmitAsync($"{{ model: shop.late, dataset: shop.parcels, {Trees} }}", Token)
        );
        await DeniedAsync("does not share", () =>
            grains
                .GetGrain<IScoringGrain>("lab.mine")
                .SubmitAsync("{ model: shop.late, dataset: shop.parcels }", Token)
        );
        await DeniedAsync("does not share", () =>
            grains
                .GetGrain<IWorkGrain>("lab.mine")
                .SubmitAsync(
                    new WorkSpec { Kind = "validate", Document = "dataset: shop.parcels" },
                    Token
                )
        );
        await DeniedAsync("does not share", () =>
            grains
                .GetGrain<IFeatureViewGrain>("lab.mine")
                .SaveAsync("{ dataset: shop.carriers, keys: [carrier] }", "", Token)
        );
    }

    [Fact]
    public async Task A_key_limited_to_some_models_cannot_change_what_feeds_another_model()
    {
        var limited = await silo.CreateKeyAsync("limited --role shop:operator --model shop.mine*");
        var file = JsonSerializer.Serialize(new { paths = new[] { silo.Parcels } });
        // Depending on the tests that ran before, the model may belong to another project.
        const string Reason = " depends on it. Save your data";
        (string Request, string? Body)[] changes =
        [
            ("POST datasets/shop.parcels/import-path", file),
            ("POST datasets/shop.carriers/import-path", file),
            (
                "POST datasets/shop.carriers/versions/1/verdict",
                """{"isBlocked": true, "reason": "test"}"""
            ),
            ("PUT datasets/shop.parcels/expectations", "min_rows: 1"),
            ("DELETE datasets/shop.parcels/expectations", null),
            ("DELETE datasets/shop.carriers", null),
            ("PUT features/shop.ratings", "{ dataset: shop.parcels, keys: [carrier] }"),
            ("DELETE features/shop.ratings", null),
            (
                "PUT features/shop.mine",
                "{ topic: shop.events, dataset: shop.carriers, keys: [carrier] }"
            ),
            ("POST jobs", "{ model: shop.mine, dataset: shop.parcels, output: shop.carriers }"),
            (
                "PUT schedules/shop.mine",
                "{ cron: '0 3 1 1 *', batch: { model: shop.mine, dataset: shop.parcels, output: shop.carriers } }"
            ),
            (
                "PUT models/shop.mine/serving",
                """{"policy": {"watch": {"payloads": {"dataset": "shop.carriers"}}}}"""
            ),
        ];
        using var host = await silo.ConnectAsync(limited);
        var grains = host.Services.GetRequiredService<IGrainFactory>();

        foreach (var (request, body) in changes)
            await limited.FailAsync(Forbidden, Reason, request, body);
        await limited.FailAsync(
            Forbidden,
            "limited to the models",
            "POST topics/shop.events/events",
            """{"events": [{"data": 1}]}"""
        );
        await DeniedAsync(Reason, () =>
            grains.GetGrain<IDatasetGrain>("shop.carriers").DeleteAsync(null, Token)
        );
        await DeniedAsync(Reason, () =>
            grains.GetGrain<IFeatureViewGrain>("shop.ratings").DeleteAsync(Token)
        );
        await DeniedAsync(Reason, () =>
            grains
                .GetGrain<IScoringGrain>("shop.job")
                .SubmitAsync(
                    "{ model: shop.mine, dataset: shop.parcels, output: shop.carriers }",
                    Token
                )
        );

        // The key reads and changes what feeds only its own models.
        await limited.FailAsync(Forbidden, "it holds data of", "GET datasets/shop.parcels");
        await limited.SucceedAsync("POST datasets/shop.extra/import-path", file);
        (
            await limited.OmlAsync(
                $"train {silo.Write("mine.yaml", $"{{ model: shop.mine, dataset: shop.extra, {Trees} }}")} --follow"
            )
        ).Done();
        await limited.SucceedAsync("PUT datasets/shop.extra/expectations", "min_rows: 1");
    }

    private static async Task DeniedAsync(string reason, Func<Task> call) =>
        Assert.Contains(
            reason,
            (await Assert.ThrowsAsync<AccessRefusedException>(call)).Message,
            StringComparison.Ordinal
        );

    private static async Task<JsonElement> RunFlowAsync(ApiCaller caller, string flow) =>
        await caller.WaitAsync(
            $"work/{(await caller.SucceedAsync($"POST flows/{flow}/run")).GetProperty("job")}"
        );

    private async Task<JsonElement> ImportAsync(ApiCaller caller, string dataset) =>
        (await caller.OmlAsync($"dataset import {dataset} {silo.Parcels} --json")).Done().Json;
}
