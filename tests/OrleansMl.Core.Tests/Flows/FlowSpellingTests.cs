using OrleansMl.Core.Flows;

namespace OrleansMl.Core.Tests.Flows;

/// <summary>Current and earlier keys of a flow mean the same.</summary>
public sealed class FlowSpellingTests
{
    [Theory]
    [InlineData("parameters", "timeout")]
    [InlineData("values", "within")]
    public void Both_spellings_mean_the_same(string parameters, string timeout)
    {
        var plan = Parse(
            $"{{ {parameters}: {{ n: 3 }}, steps: {{ a: {{ do: x, {timeout}: 2m }} }} }}"
        );

        Assert.Equal(TimeSpan.FromMinutes(2), plan.Steps[0].Document.Timeout);
        Assert.Equal(3, StepValues.Of(plan).Find("parameters.n").GetInt32());
        Assert.Equal(3, StepValues.Of(plan).Find("values.n").GetInt32());
    }

    [Theory]
    [InlineData("{ do: x, timeout: 1m }", true)]
    [InlineData("{ do: x, with: { n: '${parameters.n}' } }", true)]
    [InlineData("{ do: x, if: parameters.n > 1 }", true)]
    [InlineData("{ do: notify, with: { body: 1 } }", true)]
    [InlineData("{ do: search, with: { warm_start: false } }", true)]
    [InlineData("{ do: notify, within: 1m, with: { tell: { body: '${values.n}' } } }", false)]
    public void A_spelling_that_the_last_release_cannot_read_is_detected(string step, bool isNew) =>
        Assert.Equal(
            isNew,
            Parse($"{{ values: {{ n: 3 }}, steps: {{ a: {step} }} }}").HasNewSpellings
        );

    [Fact]
    public void A_step_may_still_be_named_parameters()
    {
        var plan = Parse(
            "steps: { parameters: { do: x }, b: { do: x, with: { n: '${parameters.n}' } } }"
        );

        Assert.Equal(["parameters"], plan.Steps[1].Needs);
        Assert.False(plan.HasNewSpellings);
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
