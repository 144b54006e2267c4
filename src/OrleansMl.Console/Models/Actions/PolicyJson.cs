using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;

namespace OrleansMl.Console.Models.Actions;

/// <summary>A model's serving policy as JSON, so that a form changes its own keys and the command shows no defaults that nobody set.</summary>
/// <param name="Model">The model's name.</param>
/// <param name="Revision">The revision that was read. A concurrent change is a conflict, and is not overwritten.</param>
/// <param name="Policy">The policy.</param>
internal sealed record PolicyJson(string Model, long Revision, JsonObject Policy)
{
    private const string Route = "models/{model}/serving";

    /// <summary>Writes JSON for people. The page escapes it for HTML.</summary>
    public static JsonSerializerOptions Readable { get; } =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static async Task<PolicyJson> ReadAsync(HttpContext context, string model)
    {
        var snapshot = await ApiCalls.SendAsync<JsonObject>(context, new("GET", Route, model));
        return new(model, (long)snapshot["revision"]!, snapshot["policy"]!.AsObject());
    }

    /// <summary>Returns a copy of a section, or an empty one.</summary>
    public JsonObject CopySection(string name) => Policy[name]?.DeepClone().AsObject() ?? [];

    /// <summary>Returns the policy with a section replaced; null removes it. Keys whose value is null get their defaults.</summary>
    /// <exception cref="JsonException">A value has the wrong type.</exception>
    public PolicyJson With(string name, JsonObject? section)
    {
        var policy = Policy.DeepClone().AsObject();
        policy.Remove(name);
        if (section is not null)
            policy[name] = WithoutNulls(section);

        _ = DocumentJson.Read<ServingPolicy>(policy.ToJsonString());
        return this with { Policy = policy };
    }

    /// <summary>Returns an object without the keys whose value is null.</summary>
    public static JsonObject WithoutNulls(JsonObject keys) =>
        new(
            keys.Where(key => key.Value is not null)
                .Select(key => KeyValuePair.Create(key.Key, key.Value?.DeepClone()))
        );

    /// <summary>Stores the policy, and returns its new revision.</summary>
    public async Task<long> SaveAsync(HttpContext context, string commandId)
    {
        var body = new JsonObject
        {
            ["policy"] = Policy.DeepClone(),
            ["expected"] = Revision,
            ["commandId"] = commandId,
        };
        var saved = await ApiCalls.SendAsync<ServingPolicySnapshot>(
            context,
            new("PUT", Route, Model) { Json = body }
        );
        return saved.Revision;
    }
}
