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

    [Fact]
    public void A_step_may_still_be_named_parameters()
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
