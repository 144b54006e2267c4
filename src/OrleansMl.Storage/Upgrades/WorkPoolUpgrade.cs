using System.Text.Json.Nodes;
using OrleansMl.Core.Work;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// Releases 0.1.0 and 0.2.0 stored a training run's key without its type, and 0.2.0 kept the other tasks in lists of their own.
/// </summary>
internal static class WorkPoolUpgrade
{
    public static void Apply(JsonObject pool)
    {
        Merge(pool, "workQueue", into: "queue");
        Merge(pool, "workLeases", into: "leases");
    }

    private static void Merge(JsonObject pool, string separate, string into)
    {
        var entries = (pool[into] ??= new JsonArray()).AsArray();
        foreach (var entry in pool[separate]?.AsArray() ?? [])
            entries.Add(entry!.DeepClone());
        pool.Remove(separate);

        foreach (var entry in entries)
        {
            var key = (string)entry!["run"]!;
            if (!WorkKey.TryParse(key, provider: null, out _))
                entry["run"] = new WorkKey(WorkKey.RunType, key).ToString();
        }
    }
}
