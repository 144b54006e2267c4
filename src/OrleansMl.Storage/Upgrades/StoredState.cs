using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// Reads and writes a grain's state as JSON. A state that has <see cref="StateUpgrades"/> is written with its format's mark, and upgraded
/// when it is read without one.
/// </summary>
internal static class StoredState<T>
{
    private static readonly Action<JsonObject>[] Upgrades =
    [
        .. StateUpgrades
            .All.Where(each => each.State == typeof(T).Name)
            .Select(each => each.Upgrade),
        .. typeof(T).GetCustomAttribute<StateUpgradesAttribute>()?.Functions ?? [],
    ];

    // The first member, so that today's states are recognized without parsing them twice.
    private static ReadOnlySpan<byte> Mark => "{\"storedFormat\":9,"u8;

    public static byte[] Write(T? state)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(state, ContractsJson.Options);
        return Upgrades.Length > 0 && json.AsSpan().StartsWith("{\""u8)
            ? [.. Mark, .. json.AsSpan(1)]
            : json;
    }

    public static T? Read(ReadOnlySpan<byte> json)
    {
        if (
            Upgrades.Length == 0
            || json.StartsWith(Mark)
            || JsonNode.Parse(json) is not JsonObject state
        )
            return JsonSerializer.Deserialize<T>(json, ContractsJson.Options);

        foreach (var upgrade in Upgrades)
            upgrade(state);

        return state.Deserialize<T>(ContractsJson.Options);
    }
}
