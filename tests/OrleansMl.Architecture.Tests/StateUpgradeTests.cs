using System.Collections;
using System.Runtime.CompilerServices;

namespace OrleansMl.Architecture.Tests;

public sealed class StateUpgradeTests
{
    /// <summary>Storage cannot reference the classes, so a rename would silently skip their upgrades.</summary>
    [Fact]
    public void Every_upgrade_names_a_state_that_exists()
    {
        var upgrades = (IEnumerable)
            House
                .Load("OrleansMl.Storage")
                .GetType("OrleansMl.Storage.Upgrades.StateUpgrades")!
                .GetProperty("All")!
                .GetValue(null)!;
        var named = upgrades.Cast<ITuple>().Select(upgrade => (string)upgrade[0]!).ToList();
        var states = House
            .GrainProjectTypes.SelectMany(type => type.GetConstructors())
            .SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => parameter.ParameterType.Name == "IPersistentState`1")
            .Select(parameter => parameter.ParameterType.GenericTypeArguments[0].Name);

        Assert.NotEmpty(named);
        Assert.Empty(named.Except(states));
    }
}
