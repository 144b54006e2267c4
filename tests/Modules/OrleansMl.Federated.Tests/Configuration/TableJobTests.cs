using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Tests.Configuration;

public sealed class TableJobTests
{
    private const string Number = "{ name: x, type: number, min: 0, max: 9 }";
    private const string Features =
        $"input_features: [{Number}], output_features: [{{ name: y, type: binary }}]";

    [Theory]
    [InlineData(Features, "", "newton")]
    [InlineData(Features + ", hidden: [8]", "", "adaptive")]
    [InlineData(Features, "strategy: { type: fedavg }", "fedavg")]
    [InlineData("start: m", "", "adaptive")]
    [InlineData("start: m", "work: { epochs: 3 }\nsecure: { enabled: true }", "adaptive")]
    [InlineData("start: m", "work: { learning_rate: 0.1 }", "fedavg")]
    [InlineData("start: m", "strategy: { learning_rate: 2 }", "fedavg")]
    [InlineData("start: m", "privacy: { type: central, epsilon: 8 }", "fedavg")]
    [InlineData("start: m", "aggregation: { rule: median }", "fedavg")]
    public void Only_a_job_that_names_no_strategy_and_no_rate_gets_a_new_default(
        string model,
        string keys,
        string strategy
    ) => Assert.Equal(strategy, Resolve(model, keys).Strategy.Type);

    [Theory]
    [InlineData("", true)]
    [InlineData("privacy: { type: central, epsilon: 8 }\nsecure: { enabled: true }", true)]
    [InlineData("work: { max_examples: 50 }", true)]
    [InlineData("work: { epochs: 3 }", false)]
    [InlineData("strategy: { type: adaptive }", false)]
    [InlineData("update: { encoding: int8 }", false)]
    public void A_job_from_a_version_may_get_newton_unless_a_key_rules_it_out(string keys, bool may)
    {
        var document = Parse("start: m", keys);

        var proposed = DefaultStrategies.ProposeNewton(
            document,
            document.Resolve(new("m", 1), null, "tester")
        );

        Assert.Equal(may, proposed is not null);
        if (proposed is null)
            return;
        FederatedRules.Check(proposed);
        Assert.Equal(proposed.Work, Resolve("start: m", keys, known: proposed).Work);
        Assert.Throws<InvalidInputException>(() =>
            Resolve("start: m", "work: { batch: 8 }", proposed)
        );
    }

    [Theory]
    [InlineData("source: devices", "auc_roc > 0.7", "Expected one of accuracy, log_loss")]
    [InlineData("source: devices", "roc_auc_lo > 0.7", "did you mean 'roc_auc_low'?")]
    [InlineData("source: devices", "rmse < 3", "no metric 'rmse'")]
    [InlineData("source: devices", "log_loss < champion.logloss", "did you mean 'log_loss'?")]
    [InlineData("source: devices", "train.f1 > 0.5", "no split 'train'")]
    [InlineData("dataset: d", "acuracy > 0.5", "did you mean 'accuracy'?")]
    [InlineData("dataset: d", "pr_auc > champion.pr_auc", null)]
    [InlineData("source: devices", "roc_auc_low > champion.pr_auc", null)]
    public void A_condition_must_name_a_metric_of_the_jobs_evaluations(
        string evaluation,
        string rule,
        string? problem
    )
    {
        var spec = Resolve(
            Features,
            $"evaluation: {{ {evaluation} }}\npromotion: {{ when: ['{rule}'] }}"
        );

        var error = Record.Exception(() => ConditionMetrics.Check(spec, start: null));

        if (problem is null)
            Assert.Null(error);
        else
            Assert.Contains(problem, Assert.IsType<InvalidInputException>(error).Message);
    }

    [Fact]
    public void A_running_job_keeps_its_strategy()
    {
        var earlier = Resolve("start: m", "strategy: { type: fedavg }");
        var adaptive = Resolve("start: m", "");

        Assert.Equal("fedavg", earlier.Strategy.Type);
        Assert.Equal("fedavg", Resolve("start: m", "", earlier).Strategy.Type);
        Assert.Equal(
            "adaptive",
            Resolve("start: m", "work: { learning_rate: 0.2 }", adaptive).Strategy.Type
        );
    }

    [Theory]
    [InlineData("{ name: x, type: number, min: 1 }", "", "'min' and a higher 'max'")]
    [InlineData("{ name: x, type: category }", "", "expected the category's 'values'")]
    [InlineData("{ name: x, type: category, values: [a, a] }", "", "'a' is listed twice")]
    [InlineData("{ name: x, type: image }", "", "start from a version")]
    [InlineData("{ name: a b, type: text }", "", "into 'column'")]
    [InlineData("{ name: x, column: y, type: text }", "", "'y' is listed twice")]
    [InlineData(Number, "work: { learning_rate: 0.1 }", "work.learning_rate")]
    [InlineData(Number, "secure: { enabled: true, value_range: 1 }", "secure.value_range")]
    [InlineData(Number, "aggregation: { rule: median }", "only sums are valid")]
    [InlineData(Number, "update: { encoding: int8 }", "the sums must be exact")]
    public void A_wrong_declaration_or_a_setting_of_gradient_descent_is_rejected(
        string input,
        string keys,
        string message
    ) => Assert.Contains(message, Rejection(Features.Replace(Number, input), keys));

    [Fact]
    public void An_update_of_more_than_a_million_values_is_rejected_at_submission()
    {
        var classes = string.Join(", ", Enumerable.Range(0, 90).Select(i => $"c{i}"));
        var model =
            $"input_features: [{{ name: x, type: text }}], output_features: [{{ name: y, type: category, classes: [{classes}] }}]";

        Assert.Contains("1,106,100 values", Rejection(model, ""));
    }

    [Fact]
    public void A_spec_cannot_have_newton_with_the_work_of_gradient_descent()
    {
        var spec = Resolve(Features, "");

        FederatedRules.Check(spec);
        Assert.Throws<InvalidInputException>(() =>
            FederatedRules.Check(spec with { Work = new() })
        );
    }

    private static FederatedDocument Parse(string model, string keys) =>
        FederatedDocument.Parse($"name: job\nmodel: {{ {model} }}\nstop: {{ rounds: 10 }}\n{keys}");

    private static string Rejection(string model, string keys) =>
        Assert.Throws<InvalidInputException>(() => Resolve(model, keys)).Message;

    private static FederatedSpec Resolve(string model, string keys, FederatedSpec? known = null)
    {
        var document = Parse(model, keys);
        var spec = document.Resolve(start: null, dataset: null, "tester");
        return DefaultStrategies.Apply(document, spec, known);
    }
}
