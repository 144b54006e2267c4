using System.Text.Json.Nodes;

namespace OrleansMl.Storage.Upgrades;

/// <summary>Declares the <see cref="StateUpgrades"/> of a module's grain state.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal abstract class StateUpgradesAttribute : Attribute
{
    /// <summary>In the order in which they run.</summary>
    public abstract IReadOnlyList<Action<JsonObject>> Functions { get; }
}
