using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Serving;

/// <summary>Changes some sections of a serving policy.</summary>
public static class ServingPolicySections
{
    /// <summary>Returns a policy with the given sections in the place of its own. Null removes a section.</summary>
    /// <exception cref="InvalidInputException">A section is unknown or malformed.</exception>
    public static ServingPolicy Replace(
        ServingPolicy policy,
        IReadOnlyDictionary<string, JsonElement> sections
    )
    {
        var merged = JsonSerializer
            .SerializeToElement(policy, ContractsJson.Options)
            .EnumerateObject()
            .Where(section =>
                !sections.Keys.Contains(section.Name, StringComparer.OrdinalIgnoreCase)
            )
            .Select(section => KeyValuePair.Create(section.Name, section.Value))
            .Concat(sections);
        try
        {
            return DocumentJson.Read<ServingPolicy>(
                JsonSerializer.Serialize(merged.ToDictionary())
            )!;
        }
        catch (JsonException error)
        {
            throw new InvalidInputException($"policy: {error.Message}", error);
        }
    }
}
