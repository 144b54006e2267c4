using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;

namespace OrleansMl.Cli.Models;

/// <summary>A serving policy in a file: JSON, one member a section, as in examples/serving/serving-canary.json; or the body that the API takes, with it under <c>policy</c>.</summary>
internal static class PolicyFile
{
    /// <summary>Reads a policy from a file, or from standard input for <c>-</c>, and the names of the sections that the file has.</summary>
    /// <param name="kept">The policy that supplies the sections which the file omits; null if they are unset.</param>
    /// <exception cref="InvalidInputException">The text is not a valid policy.</exception>
    public static async Task<(ServingPolicy Policy, IEnumerable<string> Sections)> ReadAsync(
        CliSession session,
        string path,
        ServingPolicy? kept = null
    )
    {
        var text = await TextFiles.ReadAsync(session, path);
        var problem =
            $"'{path}' is not a valid serving policy (see examples/serving/serving-canary.json)";
        var policy = TextFiles.ReadJson(
            () =>
                kept is null
                    ? DocumentJson.Read<ServingPolicy>(Policy(text))
                    : ServingPolicySections.Replace(kept, ReadSections()),
            problem
        );
        return (policy, ReadSections().Keys);

        Dictionary<string, JsonElement> ReadSections() =>
            DocumentJson.Read<Dictionary<string, JsonElement>>(Policy(text)) ?? [];
    }

    // Ignore sibling members: command options replace the rest of the API body, and a printed policy also carries its revision.
    private static string Policy(string text)
    {
        using var document = JsonDocument.Parse(text);
        return
            document.RootElement.ValueKind == JsonValueKind.Object
            && document.RootElement.TryGetProperty("policy", out var policy)
            ? policy.GetRawText()
            : text;
    }
}
