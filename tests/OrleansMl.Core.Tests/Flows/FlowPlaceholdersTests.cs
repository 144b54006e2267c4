using System.Text.Json;
using OrleansMl.Contracts;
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

    [Theory]
    [InlineData("shop = '${event.data}'", "O'Neill", "shop = 'O''Neill'")]
    [InlineData("shop = '${event.data}'", @"a\", null)]
    [InlineData("a = 'b' AND id = ${event.data}", "-7.5", "a = 'b' AND id = -7.5")]
    [InlineData("a = 'b' AND id = ${event.data}", "7 OR 1=1", null)]
    [InlineData("id > 0 ${parameters.more}", "AND a = 'b'", "id > 0 AND a = 'b'")]
    public void An_event_cannot_change_the_query_of_a_sync(
        string query,
        string value,
        string? expected
    )
    {
        Assert.True(
            FlowDocument.TryParse(
                $$"""{ triggers: [{ topic: a }], parameters: { more: x }, steps: { s: { do: sync, with: { connection: c, query: "{{query}}" } } } }""",
                out var plan,
                out _
            )
        );

        string? Render() =>
            plan
                .Document.Steps["s"]
                .With!.ToJson(_ => JsonSerializer.SerializeToElement(value))
                .GetProperty("query")
                .GetString();

        if (expected is null)
            Assert.Throws<InvalidInputException>(Render);
        else
            Assert.Equal(expected, Render());
    }
}
