using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Federated.Tests.Simulation;

public sealed class SimulationAttackTests
{
    private static readonly float[] Before = [1, -2, 0.5f, 3];

    [Theory]
    [InlineData(AttackKind.None, 1)]
    [InlineData(AttackKind.LabelFlip, 1)]
    [InlineData(AttackKind.SignFlip, -3)]
    [InlineData(AttackKind.Scaled, 3)]
    [InlineData(AttackKind.Backdoor, 3)]
    public void An_update_is_scaled_by_the_attack_factor(AttackKind kind, float times)
    {
        float[] change = [0.5f, 0.25f, -1, 0];
        float[] weights = [.. Before.Zip(change, (before, by) => before + by)];

        new SimulationAttack(kind, Share: 1, Factor: 3).Poison(seed: 1, Before, weights);

        Assert.Equal(Before.Zip(change, (before, by) => before + (times * by)), weights);
    }

    [Fact]
    public void Colluding_attackers_send_the_same_direction_whatever_they_learned()
    {
        var attack = new SimulationAttack(AttackKind.Colluding, Share: 1, Factor: 2);
        float[] before = new float[64];
        float[] first = [.. Enumerable.Range(0, 64).Select(i => i == 0 ? 3f : 0)];
        float[] second = [.. Enumerable.Range(0, 64).Select(i => i == 9 ? -6f : 0)];

        attack.Poison(seed: 4, before, first);
        attack.Poison(seed: 4, before, second);

        Assert.Equal(first.Select(value => 2 * value), second);
        Assert.Equal(6, Math.Sqrt(first.Sum(value => (double)value * value)), 1e-5);
        Assert.Contains(first, value => value > 0);
        Assert.Contains(first, value => value < 0);
    }

    [Fact]
    public void A_trigger_is_in_the_last_values()
    {
        float[] example = [1, 2, 3, 4];

        new BackdoorTrigger(Target: 0, Values: 2).Stamp(example, largest: 255);

        Assert.Equal([1, 2, 255, 255], example);
    }
}
