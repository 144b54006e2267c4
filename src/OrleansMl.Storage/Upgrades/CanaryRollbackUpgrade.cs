using System.Text.Json.Nodes;

namespace OrleansMl.Storage.Upgrades;

/// <summary>The traffic decisions of releases up to 0.7.0 name no version. Only that of the latest canary is still known.</summary>
internal static class CanaryRollbackUpgrade
{
    public static void Apply(JsonObject traffic)
    {
        if (traffic["canary"] is not { } canary || (string?)canary["phase"] != "rolledBack")
            return;

        var newest = traffic["decisions"]
            ?.AsArray()
            .FirstOrDefault(decision => (string?)decision!["kind"] == "rolled-back");
        if (newest is not null)
            newest["candidate"] ??= (int)canary["candidate"]!;
    }
}
