using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class DocumentStateUpgradesTests
{
    private const string Earlier = "start_from: { thaw_after: 1 }";
    private const string Current = "start_from: { unfreeze_after: 1 }";

    [Fact]
    public void A_flow_keeps_the_text_of_its_run_ids_and_the_alerts_that_it_has_seen()
    {
        const string Flow = """
            { "document": "triggers: [{ alert: late }]", "seen": { "alerts/late": "then", "data/d": "3", "alerts/m/Quality": "" } }
            """;

        var flow = ListedUpgrade.Apply(
            "FlowState",
            DocumentStateUpgrades.OfFlow,
            $$"""{ "trashed": {{Flow}} }"""
        )["trashed"]!;

        Assert.Equal(
            "triggers: [{ alert: late, kinds: [rule, drift] }]",
            (string?)flow["document"]
        );
        Assert.Equal("triggers: [{ alert: late }]", (string?)flow["originalDocument"]);
        Assert.Equal(
            """{"data/d":"3","alerts/m/Quality":"","alerts/late/Rule,Drift":"then"}""",
            flow["seen"]!.ToJsonString()
        );
    }

    [Theory]
    [InlineData(Earlier, Earlier)]
    [InlineData(Current, null)]
    public void A_run_keeps_the_text_that_its_checkpoints_were_hashed_with(
        string config,
        string? original
    )
    {
        var spec = ListedUpgrade.Apply(
            "TrainingRunState",
            DocumentStateUpgrades.OfTrainingRun,
            Json(new { spec = new { config, submittedConfig = config } })
        )["spec"]!;

        Assert.Equal(Current, (string?)spec["config"]);
        Assert.Equal(Current, (string?)spec["submittedConfig"]);
        Assert.Equal(original, (string?)spec["originalConfig"]);
    }

    [Fact]
    public void Versions_views_rules_and_jobs_are_upgraded()
    {
        var registered = new { version = new { lineage = new { config = Earlier } } };
        var views = new[] { new { document = "valid: 1d" } };
        var job = new
        {
            config = $"model: {{ config: '{Earlier}' }}",
            model = new { config = Earlier },
        };

        Check(
            "ModelVersionState",
            DocumentStateUpgrades.OfModelVersion,
            registered,
            "thaw_after",
            "unfreeze_after"
        );
        Check(
            "ModelState",
            DocumentStateUpgrades.OfModel,
            new { pending = registered },
            "thaw_after",
            "unfreeze_after"
        );
        Check(
            "FeatureViewState",
            DocumentStateUpgrades.OfFeatureView,
            new { versions = views, trashed = views },
            "valid",
            "ttl"
        );
        Check(
            "DatasetState",
            DocumentStateUpgrades.OfDataset,
            new { expectations = "least_rows: 1" },
            "least_rows",
            "min_rows"
        );

        // The module's tests check that its state lists this function.
        var stored = Json(new { spec = job, nextSpec = job });
        Assert.Equal(
            stored.Replace("thaw_after", "unfreeze_after", StringComparison.Ordinal),
            ListedUpgrade.ApplyTwice(DocumentStateUpgrades.OfFederatedJob, stored).ToJsonString()
        );
    }

    [Theory]
    [InlineData("promote", "if: not_worse", "not_worse", "better")]
    [InlineData("validate", "expect: { least_rows: 1 }", "least_rows", "min_rows")]
    [InlineData("flow", """{"text":"values: {}"}""", "values", "parameters")]
    [InlineData("backfill", """{"run":{"text":"values: {}"}}""", "values", "parameters")]
    [InlineData("trial", $$"""{"config":"{{Earlier}}"}""", "thaw_after", "unfreeze_after")]
    [InlineData("custom", "if: not_worse", "not_worse", "not_worse")]
    public void A_task_is_upgraded_according_to_its_kind(
        string kind,
        string document,
        string earlier,
        string current
    ) =>
        Check(
            "WorkState",
            DocumentStateUpgrades.OfTask,
            new { spec = new { kind, document } },
            earlier,
            current
        );

    [Theory]
    [InlineData("succeeded", "values")]
    [InlineData("failed", "parameters")]
    public void A_flow_s_run_is_upgraded_only_if_it_can_continue(string phase, string key) =>
        Check(
            "WorkState",
            DocumentStateUpgrades.OfTask,
            new
            {
                spec = new { kind = "flow", document = """{"text":"values: {}"}""" },
                course = new { phase },
            },
            "values",
            key
        );

    [Fact]
    public void A_search_keeps_its_trials_but_not_their_checkpoints()
    {
        var values = new Dictionary<string, string>
        {
            ["start_from.thaw_after"] = "2",
            ["output_features[0].loss"] = "{ share: 0.9 }",
        };
        var checkpoint = new
        {
            configuration = Earlier,
            trials = new[] { new { values, checkpoint = "c" } },
        };

        var task = ListedUpgrade.Apply(
            "WorkState",
            DocumentStateUpgrades.OfTask,
            Json(
                new
                {
                    spec = new { kind = "search", document = $"training: {{ {Earlier} }}" },
                    checkpoint = Json(checkpoint),
                }
            )
        );

        Assert.Equal(
            $$$"""{"configuration":"{{{Current}}}","trials":[{"values":{"start_from.unfreeze_after":"2","output_features[0].loss":"{ quantile: 0.9 }"}}]}""",
            (string?)task["checkpoint"]
        );
    }

    private static void Check(
        string state,
        Action<JsonObject> upgrade,
        object stored,
        string earlier,
        string current
    ) =>
        Assert.Equal(
            Json(stored).Replace(earlier, current, StringComparison.Ordinal),
            ListedUpgrade.Apply(state, upgrade, Json(stored)).ToJsonString()
        );

    private static string Json(object value) => JsonSerializer.Serialize(value);
}
