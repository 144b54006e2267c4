using OrleansMl.Core.Flows;

namespace OrleansMl.Core.Tests.Flows;

public sealed class FlowSpellingTests
{
    [Theory]
    [InlineData("{ values: { n: 3 }, steps: { a: { do: x } } }", "unknown key 'values'")]
    [InlineData("steps: { a: { do: x, within: 2m } }", "unknown key 'within'")]
    [InlineData("steps: { a: { do: x, with: { n: '${values.n}' } } }", "unknown step 'values'")]
    public void An_unknown_key_or_placeholder_is_rejected(string text, string expected)
    {
        Assert.False(FlowDocument.TryParse(text, out _, out var errors));
        Assert.Contains(expected, Assert.Single(errors).Message);
    }

    [Fact]
    public void A_step_may_be_named_parameters()
    {
        var plan = Parse(
            "steps: { parameters: { do: x }, b: { do: x, with: { n: '${parameters.n}' } } }"
        );

        Assert.Equal(["parameters"], plan.Steps[1].Needs);
        Assert.False(StepValues.Of(plan).Has("parameters.n"));
    }

    private static FlowPlan Parse(string text)
    {
        Assert.True(
            FlowDocument.TryParse(text, out var plan, out var errors),
            string.Join('\n', errors)
        );
        return plan;
    }
}
