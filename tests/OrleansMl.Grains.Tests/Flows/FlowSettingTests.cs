using OrleansMl.Contracts;
using OrleansMl.Grains.Tests.Operations;
using static OrleansMl.Grains.Tests.Flows.FlowWorld;

namespace OrleansMl.Grains.Tests.Flows;

/// <summary>Errors that can be found statically are reported when a flow is saved.</summary>
public sealed class FlowSettingTests
{
    private const string Count = "a: { do: count, with: { to: 1 } }";

    [Fact]
    public async Task A_step_error_is_reported_even_if_the_step_uses_run_time_values()
    {
        await using var world = await StartAsync(slots: 0);

        foreach (
            var (step, expected) in new[]
            {
                ("{ do: cuont }", "did you mean 'count'"),
                ("{ do: count, with: { too: 3 } }", "unknown key 'too'"),
                ("{ do: count, with: { to: '${a.most}', pasue: 1 } }", "did you mean 'pause'"),
                (
                    "{ do: count, with: { to: '${a.most}', pause: -1 } }",
                    "steps.b.with: pause: expected"
                ),
                ("{ do: count, with: { to: '${parameters.none}' } }", "steps.b.with: to: expected"),
                ("{ do: count, with: { to: '${parameters.nome}' } }", "unknown field 'nome'"),
            }
        )
        {
            var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
                SetAsync(world, $"{{ parameters: {{ none: 0 }}, steps: {{ {Count}, b: {step} }} }}")
            );
            Assert.Contains(expected, error.Message);
        }
        Assert.Null(await Flow(world).GetAsync(GrainCluster.Cancel));

        await SetAsync(
            world,
            $"{{ parameters: {{ pause: 0 }}, steps: {{ {Count}, b: {{ do: count, with: {{ to: '${{a.most}}', pause: '${{parameters.pause}}' }} }} }} }}"
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            Flow(world).RunAsync("one", """{"values":{"pause":"long"}}""", GrainCluster.Cancel)
        );
        Assert.Empty((await Flow(world).GetAsync(GrainCluster.Cancel))!.Firings);
    }

    [Fact]
    public async Task Flows_that_would_trigger_each_other_forever_are_rejected_with_the_cycle()
    {
        await using var world = await StartAsync(slots: 0);
        await AfterAsync("b", "a");
        await AfterAsync("c", "b");

        Assert.Contains(
            "a → a",
            (await Assert.ThrowsAsync<InvalidInputException>(() => AfterAsync("a", "a"))).Message
        );
        Assert.Contains(
            "a → b → c → a",
            (await Assert.ThrowsAsync<InvalidInputException>(() => AfterAsync("a", "c"))).Message
        );

        Task AfterAsync(string flow, string before) =>
            SetAsync(world, $"{{ triggers: [{{ flow: {before} }}], steps: {{ {Count} }} }}", flow);
    }
}
