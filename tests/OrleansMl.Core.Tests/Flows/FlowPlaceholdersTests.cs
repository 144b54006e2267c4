using OrleansMl.Core.Flows;

namespace OrleansMl.Core.Tests.Flows;

public sealed class FlowPlaceholdersTests
{
    [Theory]
    [InlineData(
        "",
        "with: { a: '${dataset}' }",
        "${dataset} has no value, because the flow has no dataset trigger"
    )]
    [InlineData("triggers: [{ dataset: a }, { flow: b }],", "with: { a: '${dataset}' }", null)]
    [InlineData(
        "triggers: [{ dataset: a }, { dataset: b }, { flow: c }],",
        "with: { a: '${dataset}' }",
        "several dataset triggers"
    )]
    [InlineData("triggers: [{ dataset: a }],", "with: { a: '${dataset.rows}' }", "without fields")]
    [InlineData("", "with: { a: '${event.data}' }", "no topic trigger")]
    [InlineData("triggers: [{ topic: a }],", "with: { a: '${event.data}' }", null)]
    [InlineData("", "with: { a: '${item}' }", "'for_each'")]
    [InlineData("", "for_each: [1], with: { a: '${item}', b: '${failure}' }", null)]
    [InlineData("parameters: { n: 1 },", "if: parameters.m > parameters.n", "no parameter 'm'")]
    public void A_placeholder_that_runs_cannot_supply_gets_a_warning(
        string keys,
        string step,
        string? expected
    )
    {
        Assert.True(
            FlowDocument.TryParse(
                $"{{ {keys} steps: {{ s: {{ do: x, {step} }} }} }}",
                out var plan,
                out _
            )
        );

        var warnings = FlowPlaceholders.FindUnresolvable(plan).ToList();

        if (expected is null)
            Assert.Empty(warnings);
        else
            Assert.Contains(expected, Assert.Single(warnings), StringComparison.Ordinal);
    }
}
