using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Upgrades;

namespace OrleansMl.Federated.Tests.Upgrades;

public sealed class FederatedRoundUpgradeTests
{
    [Theory]
    [InlineData("""{"steps":50}""", null)]
    [InlineData("""{"epochs":2}""", 2)]
    public void A_job_that_counts_steps_has_no_epochs_even_in_the_trash(string work, int? epochs)
    {
        var spec = $$"""{"work": {{work}} }""";

        var job = Upgrade(
            $$"""{"spec": {{spec}}, "nextSpec": {{spec}}, "trashed": {"spec": {{spec}} } }"""
        );

        Assert.All([job["spec"], job["nextSpec"], job["trashed"]!["spec"]], each =>
            Assert.Equal(
                epochs,
                each!["work"].Deserialize<LocalWork>(ContractsJson.Options)!.Epochs
            )
        );
    }

    [Theory]
    [InlineData("null", 2)]
    [InlineData("""{"rho":0.25,"keepsReservations":false}""", 0.25)]
    public void A_round_without_a_stored_cost_costs_what_its_noise_implies(
        string stored,
        double rho
    )
    {
        var job = Upgrade(
            $$"""
            {"lastCharge": {{stored}},
             "lastRound": {"result": {"privacy": {"charges": [{"noise": 4}, {"noise": 0.5}] } } } }
            """
        );

        Assert.Equal(rho, (double)job["lastCharge"]!["rho"]!);
    }

    [Theory]
    [InlineData("churn@champion", true, 3)]
    [InlineData("churn@champion", false, null)]
    [InlineData("churn@3", true, null)]
    public void An_open_evaluation_expects_the_version_that_the_alias_had_at_submission(
        string compareWith,
        bool isEvaluating,
        int? expected
    )
    {
        var version = new ModelVersionId("churn", 3);
        var spec = FederatedDocument
            .Parse(
                $$"""
                name: phones
                model: { start: churn@champion, register_as: churn }
                cohort: { size: 200 }
                evaluation: { source: devices, compare_with: {{compareWith}} }
                stop: { rounds: 100 }
                promotion: { when: ["accuracy_gain_low > 0"] }
                """
            )
            .Resolve(version, dataset: null, submittedBy: "", compareWith: version);
        var stored = new
        {
            spec,
            isEvaluationDue = isEvaluating,
            round = new { plan = new { measure = new { } } },
            result = new { },
        };

        var job = Upgrade(JsonSerializer.Serialize(stored, ContractsJson.Options));

        Assert.All([job["comparison"], job["result"]!["comparison"]], each =>
            Assert.Equal(
                expected,
                each.Deserialize<RoundComparison>(ContractsJson.Options)?.Served.Champion
            )
        );
    }

    private static JsonObject Upgrade(string json) =>
        JobUpgrade.Apply(FederatedRoundUpgrade.Apply, json);
}
