using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Tests.Configuration;

public sealed class FederatedDocumentTests
{
    private const string Whole = """
        name: fashion-phones
        model:
          start: fashion@champion
          register_every: 10
          personal: ["heads.*"]
        cohort:
          labels: {platform: [android, ios]}
          selection: poisson
          size: 100
          rate: 0.001
          deadline_seconds: 300
        work: {steps: 20, batch: 0, learning_rate: 0.05, decay: 0.99, max_examples: 500}
        strategy: {type: fedadam, learning_rate: 0.02, beta2: 0.999, bias_correction: true}
        aggregation: {rule: mean}
        update: {encoding: random_mask, share: 0.1}
        screening: {max_norm: 5, clip: refuse}
        privacy: {type: central, epsilon: 8, noise: 1.1, adaptive: {quantile: 0.6}}
        evaluation: {dataset: fashion@3, every: 2}
        stop: {rounds: 200, when: ["accuracy >= 0.85"]}
        promotion: {when: ["accuracy > champion.accuracy"]}
        durability: each
        seed: 7
        """;

    [Fact]
    public void Every_key_of_a_definition_is_parsed()
    {
        var document = FederatedDocument.Parse(Whole);
        var spec = document.Resolve(
            new ModelVersionId("fashion", 4),
            new DatasetVersionId("fashion", 3),
            "ann"
        );

        Assert.Equal("fashion@champion", document.Start.ToString());
        Assert.Equal(("fashion", 3), (document.Dataset!.Name, document.Dataset.Version));
        Assert.Equal(("fashion-phones", "ann", Whole), (spec.Name, spec.SubmittedBy, spec.Config));
        Assert.Equal(
            ("fashion@4", "fashion"),
            (spec.Model.Start.ToString(), spec.Model.RegisterAs)
        );
        Assert.Equal(["heads.*"], spec.Model.Personal);
        Assert.Equal(["android", "ios"], spec.Cohort.Labels["platform"]);
        Assert.Equal(
            (CohortSelection.Poisson, 0.001, 1.0, 80, TimeSpan.FromMinutes(5)),
            (
                spec.Cohort.Selection,
                spec.Cohort.Rate,
                spec.Cohort.Overprovision,
                spec.Cohort.Quorum,
                spec.Cohort.Deadline
            )
        );
        Assert.Equal((null, 20, 0), (spec.Work.Epochs, spec.Work.Steps, spec.Work.Batch));
        Assert.Equal("fedadam", spec.Strategy.Type);
        Assert.Equal(
            (0.02, 0.9, 0.999, 1.0),
            (
                spec.Strategy.Parameters["learning_rate"],
                spec.Strategy.Parameters["beta1"],
                spec.Strategy.Parameters["beta2"],
                spec.Strategy.Parameters["bias_correction"]
            )
        );
        Assert.Equal((UpdateEncoding.RandomMask, 0.1), (spec.Update.Encoding, spec.Update.Share));
        Assert.Equal((5.0, OversizedUpdate.Refuse), (spec.Screening.MaxNorm, spec.Screening.Clip));
        Assert.Equal(
            (PrivacyKind.Central, 8.0, 0.6, 0.2),
            (
                spec.Privacy!.Type,
                spec.Privacy.Epsilon,
                spec.Privacy.Adaptive!.Quantile,
                spec.Privacy.Adaptive.Rate
            )
        );
        Assert.Equal(
            ("fashion@3", 2),
            (spec.Evaluation!.Dataset.ToString(), spec.Evaluation.Every)
        );
        Assert.Equal("champion", spec.Promotion!.Alias);
        Assert.Equal((UpdateDurability.Each, 7L), (spec.Durability, spec.Seed));
    }

    [Fact]
    public void Three_lines_are_enough()
    {
        var spec = FederatedDocument
            .Parse("name: phones\nmodel: {start: fashion}\nstop: {rounds: 5}")
            .Resolve(new ModelVersionId("fashion", 1), null, "");

        Assert.Equal(("fedavg", "mean"), (spec.Strategy.Type, spec.Aggregation.Rule));
        Assert.Equal(
            (10, 8, 1.3, CohortSelection.Arrival),
            (spec.Cohort.Size, spec.Cohort.Quorum, spec.Cohort.Overprovision, spec.Cohort.Selection)
        );
        Assert.Equal((1, null, 32), (spec.Work.Epochs, spec.Work.Steps, spec.Work.Batch));
        Assert.Null(spec.Privacy);
        Assert.Null(spec.Secure);
        Assert.Null(spec.Evaluation);
        FederatedRules.Check(spec);
    }

    [Theory]
    [InlineData("failed_rounds: 10", 10, false)]
    [InlineData("failed_rounds: 3", 3, false)]
    [InlineData("fail_without_devices: true", 10, true)]
    public void Only_its_own_key_makes_rounds_without_devices_count_as_failed(
        string key,
        int limit,
        bool counts
    )
    {
        var stop = FederatedDocument
            .Parse($"{{ name: j, model: {{ start: m }}, stop: {{ rounds: 1, {key} }} }}")
            .Resolve(new ModelVersionId("m", 1), dataset: null, "me")
            .Stop;

        Assert.Equal((limit, counts), (stop.FailedRounds, stop.FailWithoutDevices));
    }

    [Theory]
    [InlineData("cohort: {size: 5, quorum: 6}", "cohort.quorum: expected at most cohort.size (5)")]
    [InlineData("cohort: {selection: poisson}", "requires a sampling probability per device")]
    [InlineData("cohort: {rate: 0.1}", "only applies to 'selection: poisson'")]
    [InlineData("work: {epochs: 1, steps: 5}", "got both")]
    [InlineData("strategy: {type: fedavgm, beta1: 1}", "'beta1' applies only to type")]
    [InlineData("strategy: {type: fedav}", "did you mean 'fedavg'?")]
    [InlineData("aggregation: {rule: krum}", "the key 'byzantine' is missing")]
    [InlineData("aggregation: {rule: krum, byzantine: 4}", "krum needs at least 11 updates")]
    [InlineData("aggregation: {rule: mean, share: 0.1}", "applies only to rule: trimmed_mean")]
    [InlineData("update: {encoding: top_k}", "the key 'share' is missing")]
    [InlineData("evaluation: {every: 2}", "expected a dataset stored in the cluster")]
    [InlineData("promotion: {when: [\"accuracy > 0.5\"]}", "set evaluation.dataset")]
    [InlineData("promotion: {when: [\"accuracy >\"]}", "promotion.when[0]")]
    [InlineData("cohort: {selection: sample}\nstrategy: {type: fedbuff}", "expected 'arrival'")]
    [InlineData("secure: {enabled: true}\nupdate: {encoding: int8}", "float32 or random_mask")]
    [InlineData("secure: {enabled: true}\nstrategy: {type: qfedavg}", "sees only masked updates")]
    [InlineData("secure: {enabled: true}\nscreening: {max_norm: 1}", "screening.max_norm")]
    [InlineData("secure: {enabled: true}\ndurability: memory", "expected 'group' or 'each'")]
    [InlineData(
        "secure: {enabled: true}\ncohort: {size: 2}",
        "secure aggregation requires at least"
    )]
    [InlineData(
        "secure: {enabled: true, step_seconds: 130}",
        "cohort.deadline_seconds of at least 650"
    )]
    [InlineData(
        "secure: {enabled: true}\nprivacy: {type: central, epsilon: 1, adaptive: {}}",
        "cannot count the clipped ones"
    )]
    [InlineData(
        "privacy: {type: central, epsilon: 1}\nstrategy: {type: scaffold}",
        "strategy.type"
    )]
    [InlineData("privacy: {type: central, epsilon: 1}\nstrategy: {type: fednova}", "strategy.type")]
    [InlineData("privacy: {type: central, epsilon: 1}\nstrategy: {type: qfedavg}", "strategy.type")]
    [InlineData("privacy: {type: central, epsilon: 1}\nstrategy: {type: fedbuff}", "strategy.type")]
    [InlineData(
        "privacy: {type: local, epsilon: 1, device_epsilon: 2}",
        "cohort.selection to be 'sample' or 'poisson'"
    )]
    [InlineData(
        "privacy: {type: central, epsilon: 8, noise: 1, delta: 0.000000000001, accountant: pld}",
        "the pld accountant needs a delta of at least"
    )]
    [InlineData("strategy: {type: qfedavg, q: 10}", "Lower strategy.max_loss or strategy.q")]
    public void Incompatible_settings_are_rejected_with_the_reason(string keys, string expected)
    {
        Assert.False(
            FederatedDocument.TryParse(
                $"name: phones\nmodel: {{start: fashion}}\nstop: {{rounds: 5}}\n{keys}",
                out _,
                out var errors
            )
        );

        Assert.Contains(errors, error =>
            error.ToString().Contains(expected, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void All_errors_are_reported_at_once_with_their_locations()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            FederatedDocument.Parse(
                """
                name: phones
                model: {register_as: fashion}
                cohort:
                  size: 4
                  quorum: 5
                work: {epochs: 1, steps: 2}
                stop: {rounds: 5, when: ["accuracy > champion.accuracy"]}
                """
            )
        );

        var lines = error.Message.Split('\n');
        Assert.Equal("the federated job has 5 errors:", lines[0]);
        Assert.StartsWith("  line 2, column 1: model.start:", lines[1], StringComparison.Ordinal);
        Assert.StartsWith("  line 5, column 3: cohort.quorum:", lines[2], StringComparison.Ordinal);
        Assert.StartsWith("  line 6, column 19: work.steps:", lines[3], StringComparison.Ordinal);
        Assert.Contains("stop.when", lines[4], StringComparison.Ordinal);
    }
}
