using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Models;

/// <summary>A serving policy in a file: JSON, one member a section, as in examples/serving/serving-canary.json; or the body that the API takes, with it under <c>policy</c>.</summary>
internal static class PolicyFile
{
    /// <summary>Reads one; <c>-</c> is standard input.</summary>
    /// <exception cref="InvalidInputException">It is none.</exception>
    public static async Task<ServingPolicy> ReadAsync(CliSession session, string path)
    {
        var text = await TextFiles.ReadAsync(session, path);
        return TextFiles.ReadJson(
            () => DocumentJson.Read<ServingPolicy>(Policy(text)),
            $"'{path}' is not a valid serving policy (see examples/serving/serving-canary.json)"
        );
    }

    // What else the API's body has is said by options here, and a policy that was shown has its revision beside it.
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
