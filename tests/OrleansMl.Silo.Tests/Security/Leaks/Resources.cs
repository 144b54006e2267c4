using System.Text.Json.Nodes;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>The resources of a silo, by the kinds that the slots of a <see cref="Request"/> name.</summary>
internal static class Resources
{
    /// <summary>Each kind's collection in the HTTP API.</summary>
    public static IReadOnlyDictionary<string, string> Collections { get; } =
        new Dictionary<string, string>
        {
            ["dataset"] = "datasets",
            ["model"] = "models",
            ["view"] = "features",
            ["topic"] = "topics",
            ["flow"] = "flows",
            ["schedule"] = "schedules",
            ["labeling"] = "labelings",
            ["pipeline"] = "pipelines",
            ["run"] = "runs",
            ["job"] = "jobs",
            ["task"] = "work",
        };

    public static async Task<HashSet<(string Kind, string Name)>> ListAsync(Sender root)
    {
        HashSet<(string, string)> all = [];
        foreach (var (kind, collection) in Collections)
        {
            foreach (var item in await ItemsAsync(root, $"{collection}?limit=200"))
                all.Add((kind, $"{item!["key"] ?? item["name"] ?? item["id"]}"));
        }
        return all;
    }

    public static async Task WaitForTasksAsync(Sender root) =>
        await Serving.ParcelsSilo.UntilAsync(
            async () =>
            {
                var active = 0;
                foreach (var collection in new[] { "runs", "jobs", "work" })
                {
                    foreach (var status in new[] { "queued", "running" })
                        active += (await ItemsAsync(root, $"{collection}?status={status}")).Count;
                }
                return active;
            },
            active => active == 0
        );

    private static async Task<JsonArray> ItemsAsync(Sender root, string path)
    {
        var page = await root.SucceedAsync($"GET {path}");
        return page as JsonArray
            ?? page.AsObject().Select(field => field.Value).OfType<JsonArray>().First();
    }
}
