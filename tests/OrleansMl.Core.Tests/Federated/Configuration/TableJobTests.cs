using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Configuration;

namespace OrleansMl.Core.Tests.Federated.Configuration;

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

    private static string Rejection(string model, string keys) =>
        Assert.Throws<InvalidInputException>(() => Resolve(model, keys)).Message;

    private static FederatedSpec Resolve(string model, string keys, FederatedSpec? known = null)
    {
        var document = FederatedDocument.Parse(
            $"name: job\nmodel: {{ {model} }}\nstop: {{ rounds: 10 }}\n{keys}"
        );
        var spec = document.Resolve(start: null, dataset: null, "tester");
        return DefaultStrategies.Apply(document, spec, known);
    }
}
